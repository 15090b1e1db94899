/**
 * Authenticates each call, and makes the first of its two authorization checks. The second check
 * happens when the call's command is applied or its read is served, and uses the call's {@link
 * io.quorate.auth.Permit}. This package must not depend on any gRPC service.
 *
 * <p>Start reading at {@link io.quorate.auth.AccessControl}, then {@code CallAuthorizer}.
 */
package io.quorate.auth;
