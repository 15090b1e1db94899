/**
 * The replica layer carries out what the consensus engine decides. In each event loop iteration, a
 * {@link io.quorate.replica.Replica} handles its inputs, steps the engine, has entries persisted,
 * sends messages, applies entries and responds to clients. All I/O goes through interfaces (ports).
 * The layer is deterministic, and runs on one event loop. It must not know threads, sockets, files,
 * RocksDB, nor which engine it drives.
 *
 * <p>Start reading at {@link io.quorate.replica.Replica#turn}. {@link
 * io.quorate.replica.api.ReplicaInput} lists the inputs. {@code replica.api} has the types that
 * adapters use, {@code replica.read} serves reads, {@code replica.journal} is the write-ahead log,
 * and {@code replica.storage} keeps the state on disk.
 */
package io.quorate.replica;
