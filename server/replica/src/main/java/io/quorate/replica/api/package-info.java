/**
 * The types through which adapters talk to a replica: its inputs, the callbacks and failures of
 * requests, its status, and the ports that it calls. Consensus groups and rings share them. This
 * package must not know how a replica works, nor any adapter.
 *
 * <p>Start reading at {@code ReplicaInput}, then {@code GroupReplica} and {@code Failure}.
 */
package io.quorate.replica.api;
