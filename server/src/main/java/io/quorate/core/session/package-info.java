/**
 * The minimum revision that a client session's reads must see. This package must not know how
 * session tokens travel, nor how they are merged: the client does that.
 *
 * <p>Start reading at {@link io.quorate.core.session.Floor}.
 */
package io.quorate.core.session;
