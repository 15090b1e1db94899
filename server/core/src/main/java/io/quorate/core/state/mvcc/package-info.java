/**
 * Multi-version reads (MVCC): keys and ranges at any revision, past changes for watches, and the
 * search for compacted history to purge. It reads views of the store, and must not know how
 * commands are applied.
 *
 * <p>Start reading at {@code KeyValueView}; {@code VersionChain} finds past versions.
 */
package io.quorate.core.state.mvcc;
