package io.quorate.cli.backup;

import static io.quorate.cli.base.Futures.await;

import io.quorate.cli.backup.SavedSnapshot.SavedFile;
import io.quorate.client.BackupPart;
import io.quorate.client.Bytes;
import io.quorate.client.GroupSnapshot;
import io.quorate.client.KvException;
import io.quorate.client.MemberSnapshots;
import io.quorate.wire.BackupFrame;

import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A snapshot of one consensus group, taken for a backup. A member keeps the snapshot on its disk
 * until kvctl has downloaded it.
 *
 * @param doubt why the snapshot might lack acknowledged writes; empty if the snapshot is complete
 */
record HeldSnapshot(MemberSnapshots member, GroupSnapshot taken, Optional<String> doubt)
        implements AutoCloseable {

    private static final int READS_AT_ONCE = 4;

    BackupPart part() {
        return taken.part();
    }

    /**
     * Reads one byte of the snapshot to keep it alive. A member deletes a snapshot that has not
     * been read for a minute.
     */
    CompletableFuture<Bytes> touch() {
        try {
            List<SavedFile> files = SavedSnapshot.of(manifest()).files();
            for (int i = 0; i < files.size(); i++) {
                if (files.get(i).bytes() > 0) return member.read(name(), i, 0, 1);
            }
            return CompletableFuture.completedFuture(Bytes.EMPTY);
        } catch (IOException reportedWhenSaved) {
            return CompletableFuture.completedFuture(Bytes.EMPTY);
        }
    }

    private byte[] manifest() {
        return part().snapshot().manifest().toArray();
    }

    /** The snapshot's id on the member: the SHA-256 of its manifest. */
    private Bytes name() {
        return Bytes.wrap(BackupFrame.sha256().digest(manifest()));
    }

    /** Downloads the snapshot, and writes it as a part of a {@link BackupFile}. */
    SavedSnapshot writeTo(OutputStream manifests, OutputStream content) throws IOException {
        SavedSnapshot snapshot = SavedSnapshot.of(manifest());
        BackupFrame.writeWithHash(manifests, manifest());
        for (int i = 0; i < snapshot.files().size(); i++) copy(i, snapshot.files().get(i), content);
        return snapshot;
    }

    private void copy(int index, SavedFile from, OutputStream to) throws IOException {
        Bytes name = name();
        MessageDigest digest = BackupFrame.sha256();
        var reads = new ArrayDeque<CompletableFuture<Bytes>>();
        long asked = 0;
        long written = 0;
        while (written < from.bytes()) {
            while (reads.size() < READS_AT_ONCE && asked < from.bytes()) {
                long left = from.bytes() - asked;
                int length = (int) Math.min(left, MemberSnapshots.READ_BYTES_MAX);
                reads.add(member.read(name, index, asked, length));
                asked += length;
            }
            byte[] content = await(reads.poll()).toArray();
            digest.update(content);
            to.write(content);
            written += content.length;
        }
        if (!Arrays.equals(digest.digest(), from.hash())) {
            throw new SavedSnapshot.CorruptException(
                    "the file "
                            + from.name()
                            + " arrived damaged from the member, so try again later");
        }
    }

    /** Releases the snapshot. If that fails, the member deletes it a minute later. */
    @Override
    public void close() {
        try {
            await(member.release(name()));
        } catch (KvException deletedLater) {
            return;
        }
    }
}
