/**
 * Checks the four session guarantees (Terry and others 1994) by the revisions in replies. It looks
 * at one session at a time; {@code linearizability} and {@code revision} judge the store as a
 * whole.
 *
 * <p>Start reading at {@link io.quorate.verify.session.SessionGuarantees}.
 */
package io.quorate.verify.session;
