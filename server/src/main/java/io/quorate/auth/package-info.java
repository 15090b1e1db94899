/**
 * Authentication, and the first of each call's two authorization checks. The second comes when a
 * command is applied or a read is served, and uses the call's {@link io.quorate.auth.Permit}. This
 * package must not know any service.
 *
 * <p>Start reading at {@link io.quorate.auth.AccessControl}, then {@code CallAuthorizer}.
 */
package io.quorate.auth;
