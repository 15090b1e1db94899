/**
 * The core layer makes all decisions, in pure code: no clock, no randomness, no thread, no I/O and
 * no logging. The same inputs always give the same effects. It must not know the replica and
 * adapter layers, nor any library.
 *
 * <p>Start reading at {@link io.quorate.core.Machine}, then {@code core.engine} for the contract of
 * consensus engines, then {@code core.raft}.
 */
package io.quorate.core;
