/**
 * The replicated state other than the keys: leases, registered clients, keyspaces, the directory of
 * groups, members, the log's clock, the compacted revision and the holds on history, the high-water
 * marks of revisions, the cluster's lineage and its version. Each table is kept both in memory and
 * in the META column family. The tables must not depend on the state machine that drives them.
 *
 * <p>Start reading at {@code LeaseTable} for lease expiry, or {@code ClientTable} for exactly-once
 * writes.
 */
package io.quorate.core.state.table;
