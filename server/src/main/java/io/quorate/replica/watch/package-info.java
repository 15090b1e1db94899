/**
 * Watches: each watcher gets the changes in order, without a gap, at its own pace. A watcher has no
 * queue, only a position in the sequence of changes. It reads from one buffer of recent changes
 * that all share, or from the store if it is further behind. So a watcher that reads nothing costs
 * a few hundred bytes, and no writer waits for it.
 *
 * <p>A change finds its watchers in a table of keys and a tree of intervals, and queues each once.
 * After each turn the loop serves that queue, with at most 64 responses or 256 KiB. Another thread
 * pool reads the store, in pages of 32 KiB or 1,024 rows. Installing a snapshot empties the buffer,
 * and each watcher goes on from its position in the new store.
 *
 * <p>The replica's loop owns this package, which is deterministic like the whole replica layer. It
 * must not know who watches, over what protocol, nor which thread reads the store.
 *
 * <p>Start reading at {@link io.quorate.replica.watch.WatchHub}.
 */
package io.quorate.replica.watch;
