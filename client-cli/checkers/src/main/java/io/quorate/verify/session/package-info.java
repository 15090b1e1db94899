/**
 * Checks the four session guarantees (Terry and others 1994) by the revisions in responses. It
 * looks at one session at a time; {@code linearizability} and {@code revision} check the store as a
 * whole.
 *
 * <p>Start reading at {@link io.quorate.verify.session.SessionGuarantees}.
 */
package io.quorate.verify.session;
