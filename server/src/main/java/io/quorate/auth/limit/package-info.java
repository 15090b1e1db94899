/**
 * The per-user rate and resource limits at one member. This package must not depend on any service,
 * or on how callers are authorized.
 *
 * <p>Start reading at {@link io.quorate.auth.limit.UserLimiter}, then {@code UserUsage}.
 */
package io.quorate.auth.limit;
