package io.quorate.client;

/**
 * A snapshot that a member took and keeps for a while. The header carries its revision.
 *
 * @param manifest the list of the snapshot's files, in the format of
 *     docs/internals/state-transfer.md. Its SHA-256 is the snapshot's name
 */
public record TakenSnapshot(Header header, Bytes manifest) implements CallResult {}
