/**
 * The sources from which an import reads keys: dump files (Quorate, etcd, Consul, Redis, CSV) and a
 * running etcd. This package must not depend on the command line, or on how the imported keys are
 * stored.
 *
 * <p>Start reading at {@code Source}, then {@code DumpFile}.
 */
package io.quorate.cli.move.source;
