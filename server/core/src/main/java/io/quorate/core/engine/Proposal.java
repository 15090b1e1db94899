package io.quorate.core.engine;

import io.quorate.core.Bytes;

/**
 * An encoded state machine command that a caller wants in the log. Responses repeat the {@code
 * request} id, which is unique in this process.
 */
public record Proposal(long request, Bytes command) {}
