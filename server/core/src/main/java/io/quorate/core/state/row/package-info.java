/**
 * The layout of the rows in the store, and the caches that make them cheap to read. This is the
 * lowest part of the state machine. It must not know the other parts, nor how commands are applied.
 *
 * <p>Start reading at {@code RowLayout}, then {@code VersionRow}.
 */
package io.quorate.core.state.row;
