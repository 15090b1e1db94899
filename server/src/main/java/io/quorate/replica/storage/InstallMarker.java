package io.quorate.replica.storage;

import io.quorate.replica.journal.Disk;

import java.io.IOException;

/**
 * An empty file in a state's directory whose name says at which index the state was installed from
 * a snapshot. No row could say that, because all rows are the sender's.
 */
final class InstallMarker {

    private static final String PREFIX = "installed-";

    private InstallMarker() {}

    /** Durable once the directory is fsynced. */
    static void write(Disk state, long index) throws IOException {
        state.create(PREFIX + index, 0).close();
    }

    /** The index; 0 for a state that began on this node. */
    static long read(Disk state) throws IOException {
        return state.list().stream()
                .map(Disk.Name::name)
                .filter(name -> name.matches(PREFIX + "[0-9]{1,18}"))
                .mapToLong(name -> Long.parseLong(name.substring(PREFIX.length())))
                .max()
                .orElse(0);
    }
}
