/**
 * The state beside the keys: leases, registered clients, keyspaces, the directory, members, log
 * time, the compacted revision and the cluster version. Each table is in memory and in rows of
 * META. The tables must not know the state machine that drives them.
 *
 * <p>Start reading at {@code LeaseTable} for lease expiry, or {@code ClientTable} for exactly-once
 * writes.
 */
package io.quorate.core.state.table;
