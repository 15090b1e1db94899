package io.quorate.cli.backup;

import io.quorate.cli.backup.SavedSnapshot.CorruptException;
import io.quorate.cli.backup.SavedSnapshot.SavedFile;
import io.quorate.client.Groups;
import io.quorate.wire.BackupFrame;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks every byte of a backup file or directory. */
final class BackupFile {

    private static final int BUFFER_BYTES = 1 << 20;

    private BackupFile() {}

    private static final class Errors implements BackupFrame.Errors {

        @Override
        public IOException corrupt(String why) {
            return new CorruptException(why);
        }

        @Override
        public IOException notABackup() {
            return corrupt("this is not a snapshot");
        }

        @Override
        public IOException unknownVersion(int version) {
            return corrupt("it has the unknown version " + version);
        }

        @Override
        public IOException badLength(String what, int length) {
            return corrupt("its " + what + " cannot have " + length + " bytes");
        }

        @Override
        public IOException extraBytes() {
            return corrupt("it has extra data after its end");
        }
    }

    /**
     * Reads and checks the whole backup, and returns the snapshots by group.
     *
     * @param backup the backup, which is either a single file or a directory
     * @param in the content of the single file or, for a directory, of the file that holds the
     *     snapshots' manifests
     * @throws CorruptException if the backup differs from what was saved
     */
    static SortedMap<Integer, SavedSnapshot> check(Path backup, InputStream in) throws IOException {
        try (var from = new BackupFrame.Reader(backup, in, new Errors())) {
            return check(from);
        }
    }

    /** Reads and checks a backup that is a single stream, and returns the snapshots by group. */
    static SortedMap<Integer, SavedSnapshot> check(InputStream in) throws IOException {
        return check(Path.of("-"), in);
    }

    private static SortedMap<Integer, SavedSnapshot> check(BackupFrame.Reader from)
            throws IOException {
        List<Integer> groups = new ArrayList<>(List.of(Groups.FIRST));
        groups.addAll(from.otherGroups());
        from.requireContent(groups);
        var snapshots = new TreeMap<Integer, SavedSnapshot>();
        for (int group : groups) {
            byte[] manifest = from.readManifest();
            if (manifest.length == 0 && group != Groups.FIRST) continue;
            SavedSnapshot snapshot = SavedSnapshot.of(manifest);
            for (SavedFile file : snapshot.files()) check(from, file);
            snapshots.put(group, snapshot);
        }
        from.requireEnd();
        return snapshots;
    }

    private static void check(BackupFrame.Reader from, SavedFile file) throws IOException {
        MessageDigest digest = BackupFrame.sha256();
        byte[] buffer = new byte[(int) Math.min(file.bytes(), BUFFER_BYTES)];
        for (long left = file.bytes(); left > 0; ) {
            int read = (int) Math.min(left, buffer.length);
            from.readContent(buffer, read);
            digest.update(buffer, 0, read);
            left -= read;
        }
        if (!Arrays.equals(digest.digest(), file.hash())) throw from.damaged(file.name());
    }
}
