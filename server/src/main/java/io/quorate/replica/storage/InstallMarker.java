package io.quorate.replica.storage;

import io.quorate.replica.journal.Disk;

import java.io.IOException;

/**
 * An empty marker file in a state's directory, whose name records the index of the snapshot that
 * the state was installed from. A row cannot record that, because all rows come from the sender.
 */
final class InstallMarker {

    private static final String PREFIX = "installed-";

    private InstallMarker() {}

    /** Creates the marker, which is durable once the directory is fsynced. */
    static void write(Disk state, long index) throws IOException {
        state.create(PREFIX + index, 0).close();
    }

    /** The index in the marker; 0 if the state was not installed from a snapshot. */
    static long read(Disk state) throws IOException {
        return state.list().stream()
                .map(Disk.Name::name)
                .filter(name -> name.matches(PREFIX + "[0-9]{1,18}"))
                .mapToLong(name -> Long.parseLong(name.substring(PREFIX.length())))
                .max()
                .orElse(0);
    }
}
