/**
 * Checks what clients saw of a quorum keyspace that keeps siblings. It uses neither clocks nor
 * causal contexts, only which values each writer had read.
 *
 * <p>Start reading at {@link io.quorate.verify.causal.Promise}.
 */
package io.quorate.verify.causal;
