/**
 * Compares what watchers received with the changes that were made. Events must be ordered, unique,
 * atomic, complete and resumable, carry the right previous values, and respect the filters. These
 * are the guarantees that etcd's robustness tests check for its watches.
 *
 * <p>Start reading at {@link io.quorate.verify.watch.WatchCheck}.
 */
package io.quorate.verify.watch;
