/**
 * Judges what clients saw of a quorum keyspace that keeps siblings. It knows neither clocks nor
 * contexts, only which values each writer had read.
 *
 * <p>Start reading at {@link io.quorate.verify.causal.Promise}.
 */
package io.quorate.verify.causal;
