package io.quorate.client;

/**
 * What {@link Keyspaces#save} has written.
 *
 * @param bytes the size of the keys and their values
 */
public record SavedKeyspace(String name, long revision, long keys, long bytes, long leases) {}
