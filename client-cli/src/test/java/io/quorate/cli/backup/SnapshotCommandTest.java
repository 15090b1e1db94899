package io.quorate.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.KvctlRun;
import io.quorate.cli.base.TempFileName;
import io.quorate.fake.Behaviour;
import io.quorate.fake.FakeCluster;
import io.quorate.v1.ErrorReason;

import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** {@code kvctl snapshot save}: whether what is saved has all that was acknowledged. */
final class SnapshotCommandTest {

    private static final String MAY_BE_OLD = "acknowledged writes may be missing";

    @TempDir Path directory;
    private final FakeCluster cluster = new FakeCluster(3);

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Path file() {
        return directory.resolve("backup.qs");
    }

    private KvctlRun save(String... options) {
        var all = new ArrayList<>(List.of("--endpoints", String.join(",", cluster.addresses())));
        all.addAll(List.of("snapshot", "save", file().toString()));
        all.addAll(List.of(options));
        return KvctlRun.kvctl(all.toArray(String[]::new));
    }

    @Test
    void theLatestStateIsSavedWithoutAWarning() {
        KvctlRun saved = save("--up-to-date", "-o", "json");
        assertEquals(0, saved.code(), saved.err());
        assertTrue(saved.out().contains("\"up_to_date\":true"), saved.out());
        assertEquals("", saved.err());
        assertTrue(Files.exists(file()));
    }

    /** It may be all that is left. */
    @Test
    void withoutALeaderItIsSavedAndSaidThatItMayBeOld() {
        cluster.depose();
        KvctlRun saved = save("-o", "json");
        assertEquals(0, saved.code(), saved.err());
        assertTrue(saved.out().contains("\"up_to_date\":false"), saved.out());
        assertTrue(saved.err().contains(MAY_BE_OLD), saved.err());
        assertTrue(Files.exists(file()));
    }

    @Test
    void onlyItsOwnerReadsABackup() throws IOException {
        assertEquals(0, save().code());
        var readers = Files.getPosixFilePermissions(file());
        assertEquals("rw-------", PosixFilePermissions.toString(readers));
    }

    /** Otherwise a power cut could undo the rename of a backup that was reported as saved. */
    @Test
    void theDirectoryOfABackupIsFsynced() throws IOException {
        Path events = directory.resolve("events.jfr");
        try (var recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            assertEquals(0, save().code());
            recording.stop();
            recording.dump(events);
        }
        List<String> fsynced =
                RecordingFile.readAllEvents(events).stream()
                        .filter(event -> event.hasField("path"))
                        .map(event -> event.getString("path"))
                        .toList();
        assertTrue(fsynced.contains(directory.toString()), fsynced.toString());
    }

    /** The member deletes its snapshot anyway, and the backup is complete. */
    @Test
    void aSnapshotThatIsNotReleasedIsSavedAllTheSame() {
        cluster.depose();
        cluster.member(1).script(Behaviour.refuse(ErrorReason.INVALID));
        KvctlRun saved = save();
        assertEquals(0, saved.code(), saved.err());
        assertTrue(Files.exists(file()));
        assertEquals(1, cluster.member(1).requests());
    }

    @Test
    void whoWantsTheLatestIsRefusedWhatMayBeOld() {
        cluster.depose();
        KvctlRun refused = save("--up-to-date");
        assertEquals(1, refused.code());
        assertTrue(refused.err().contains(MAY_BE_OLD), refused.err());
        assertTrue(refused.err().contains("the keyspace 'default' has no majority"), refused.err());
        assertFalse(Files.exists(file()));
    }

    /** Else the member would hold the snapshot for a minute, and refuse a third one. */
    @Test
    void aFileThatCannotBeCreatedCostsNoSnapshot() {
        Path nowhere = directory.resolve("none").resolve("backup.qs");
        KvctlRun failed =
                KvctlRun.kvctl(
                        "snapshot",
                        "save",
                        "--endpoints",
                        cluster.member(1).address(),
                        nowhere.toString());
        assertEquals(5, failed.code());
        assertEquals(
                "kvctl snapshot: "
                        + nowhere
                        + " cannot be created: there is no such directory; nothing was saved.\n",
                failed.err());
        assertEquals(0, cluster.member(1).requests());
    }

    /** Nothing can be renamed to it, so kvctl would find out after it has read the snapshot. */
    @Test
    void aLinkToNowhereIsNotReplaced() throws IOException {
        Files.createSymbolicLink(file(), directory.resolve("none"));
        KvctlRun refused = save();
        assertEquals(1, refused.code());
        assertTrue(refused.err().contains("exists already"), refused.err());
        assertEquals(0, cluster.member(1).requests());
    }

    /** A file does not say what was acknowledged after it was saved. */
    @Test
    void whetherAFileIsUpToDateCannotBeAsked() {
        KvctlRun refused = KvctlRun.kvctl("snapshot", "status", "--up-to-date", file().toString());
        assertEquals(2, refused.code());
        assertTrue(refused.err().contains("only 'save' takes --up-to-date"), refused.err());
    }

    /** It was deposed and has not heard of it, or the leader's address is not known. */
    @Test
    void aMemberThatLagsBehindWhatWasAcknowledgedIsNotBelieved() {
        cluster.snapshotsLag = 1;
        assertEquals(1, save("--up-to-date").code());
        KvctlRun saved = save();
        assertEquals(0, saved.code());
        assertTrue(saved.out().startsWith("saved, revision "), saved.out());
        assertTrue(saved.err().contains(MAY_BE_OLD), saved.err());
        assertTrue(saved.err().contains("no member that answers has revision"), saved.err());
    }

    /** Each read returns at most 1 MiB, and several are on their way at once. */
    @Test
    void aLargeSnapshotIsSavedWhole() {
        cluster.snapshotContent = new byte[(5 << 20) + 1];
        new Random(1).nextBytes(cluster.snapshotContent);
        assertEquals(0, save().code());
        KvctlRun checked = KvctlRun.kvctl("snapshot", "status", file().toString());
        assertEquals(0, checked.code(), checked.err());
        assertTrue(checked.out().contains("5242881 bytes in 1 files"), checked.out());
        assertEquals(0, cluster.snapshotsHeld.get());
    }

    @Test
    void aDirectoryHasAFileForEachGroupAndEachIsChecked() throws IOException {
        cluster.snapshotContent = new byte[] {1, 2, 3};
        cluster.snapshotsAreTorn = true;
        KvctlRun saved = save("--directory", "--allow-torn");
        assertEquals(0, saved.code(), saved.err());
        assertEquals(saved.out().replace("saved", "sound"), status().out());
        assertEquals(0, cluster.snapshotsHeld.get());
        String manifests = file().resolve("manifests").toString();
        assertEquals(status().out(), KvctlRun.kvctl("snapshot", "status", manifests).out());
        Path second = file().resolve("group-2");
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(second)));

        Map<String, byte[]> faults =
                Map.of(
                        "group-2 is damaged",
                        new byte[3],
                        "group-2 is cut short",
                        new byte[] {1, 2},
                        "group-2 is too long",
                        new byte[] {1, 2, 3, 4});
        for (var fault : faults.entrySet()) {
            Files.write(second, fault.getValue());
            assertTrue(status().err().contains(fault.getKey()), status()::err);
        }
        Files.delete(second);
        assertTrue(status().err().contains("it lacks group-2"), status()::err);
        assertEquals(1, save("--directory").code());
    }

    @Test
    void anEmptyDirectoryIsNoBackup() throws IOException {
        Files.createDirectory(file());
        assertTrue(status().err().contains("without the file manifests"), status()::err);
    }

    private KvctlRun status() {
        return KvctlRun.kvctl("snapshot", "status", file().toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--up-to-date", "--directory"})
    void aCorruptDownloadIsNotSaved(String option) throws IOException {
        cluster.snapshotContent = new byte[] {1};
        cluster.snapshotsArriveDamaged = true;
        KvctlRun failed = save(option);
        assertEquals(5, failed.code());
        assertTrue(failed.err().contains("arrived damaged"), failed.err());
        try (var left = Files.list(directory)) {
            assertEquals(0, left.count());
        }
    }

    @Test
    void aDashMeansTheStandardStreams() {
        cluster.snapshotContent = new byte[] {1, 2, 3};
        var environment = Map.of("KVCTL_ENDPOINTS", cluster.member(1).address());
        KvctlRun saved = KvctlRun.with(environment, new byte[0], "snapshot", "save", "-");
        assertEquals(0, saved.code(), saved.err());
        assertTrue(saved.err().startsWith("saved, revision "), saved.err());
        KvctlRun checked = KvctlRun.with(environment, saved.outBytes(), "snapshot", "status", "-");
        assertEquals(saved.err().replace("saved", "sound"), checked.out(), checked.err());
        assertEquals(2, KvctlRun.onTerminal(environment, "snapshot", "save", "-").code());

        cluster.snapshotsArriveDamaged = true;
        KvctlRun failed = KvctlRun.with(environment, new byte[0], "snapshot", "save", "-");
        assertEquals(5, failed.code());
        assertTrue(failed.err().endsWith("the output is no backup.\n"), failed.err());
        assertEquals(0, cluster.snapshotsHeld.get());
    }

    @Test
    void twoSavesToOneFileShareNoTempFile() {
        assertNotEquals(TempFileName.of(file()), TempFileName.of(file()));
        cluster.snapshotContent = new byte[2 << 20];
        var other = CompletableFuture.supplyAsync(this::save, Thread::startVirtualThread);
        for (KvctlRun ran : List.of(save(), other.join())) assertTrue(ran.code() <= 1, ran.err());
        assertEquals(0, KvctlRun.kvctl("snapshot", "status", file().toString()).code());
    }

    /** These members refuse a pause, as those without a leader do. */
    @Test
    void aTornBackupIsSavedOnlyIfThatIsAllowed() {
        cluster.snapshotsAreTorn = true;
        KvctlRun refused = save();
        assertEquals(1, refused.code(), refused.err());
        assertTrue(refused.err().contains("--allow-torn"), refused.err());
        assertFalse(Files.exists(file()));
        assertEquals(0, cluster.snapshotsHeld.get());

        KvctlRun saved = save("--allow-torn");
        assertEquals(0, saved.code(), saved.err());
        assertTrue(saved.err().contains("groups 1 and 2 differ"), saved.err());
    }
}
