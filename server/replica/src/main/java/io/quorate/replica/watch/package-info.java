/**
 * Watches: each watcher gets the changes in order, without a gap, at its own pace. A watcher stores
 * no events, only its position in the sequence of changes. It reads from one shared buffer of
 * recent changes, or from the store if it is further behind. So a watcher that reads nothing costs
 * a few hundred bytes, and no writer waits for it.
 *
 * <p>A table of keys and an interval tree find the watchers of a change. Each of those watchers is
 * put once into a queue of watchers to serve. After each iteration, the event loop serves that
 * queue with at most 64 responses or 256 KiB. A separate thread pool reads the store, in pages of
 * 32 KiB or 1,024 rows. Installing a snapshot empties the buffer, and each watcher goes on from its
 * position in the new store.
 *
 * <p>The replica's loop owns this package, which is deterministic like the whole replica layer. It
 * must not know who watches, over what protocol, nor which thread reads the store.
 *
 * <p>Start reading at {@link io.quorate.replica.watch.WatchHub}.
 */
package io.quorate.replica.watch;
