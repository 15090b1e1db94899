/**
 * The audit log: a line of JSON for each call, and for each operation of a pipeline. This package
 * must not know how callers are authorized, and never writes a value or a secret.
 *
 * <p>Start reading at {@link io.quorate.auth.audit.AuditedCall}, then {@code AuditFile}.
 */
package io.quorate.auth.audit;
