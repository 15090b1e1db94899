/**
 * Implements {@link io.quorate.core.store.Store} with RocksDB. This package must not know what the
 * rows mean, nor any other adapter. RocksDB's write-ahead log is off, because the journal already
 * serves as one.
 *
 * <p>Start reading at {@link io.quorate.adapter.rocks.RocksStore}.
 */
package io.quorate.adapter.rocks;
