/**
 * Storage of rows: the port to a database of sorted rows that are written in atomic batches, and
 * the encoding of numbers and bytes in them. It must not know what the rows mean, nor which
 * database is used.
 *
 * <p>Start reading at {@link io.quorate.core.store.Store}.
 */
package io.quorate.core.store;
