/**
 * Where an import gets its keys: dump files (Quorate, etcd, Consul, Redis, CSV) and a running etcd.
 * This package must not know the command line or how keys are stored.
 *
 * <p>Start reading at {@code Source}, then {@code DumpFile}.
 */
package io.quorate.cli.move.source;
