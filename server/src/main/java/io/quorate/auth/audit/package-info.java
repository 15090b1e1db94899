/**
 * The audit log: a line of JSON for each call, and for each operation in a pipeline (the streaming
 * RPC of batches). This package must not know how callers are authorized, and never logs a key's
 * value or a secret.
 *
 * <p>Start reading at {@link io.quorate.auth.audit.AuditedCall}, then {@code AuditFile}.
 */
package io.quorate.auth.audit;
