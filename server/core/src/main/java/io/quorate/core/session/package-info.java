/**
 * Defines the minimum revision that a client session's reads must see. This package must not know
 * how session tokens are sent or merged. Merging them is the client's job.
 *
 * <p>Start reading at {@link io.quorate.core.session.Floor}.
 */
package io.quorate.core.session;
