package io.quorate.deploy.backup;

import static io.quorate.client.Bytes.utf8;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.quorate.client.Bytes;
import io.quorate.client.Credentials;
import io.quorate.client.KeyValue;
import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.Limits;
import io.quorate.client.NotDoneException;
import io.quorate.client.RangeQuery;
import io.quorate.client.TenantSettings;
import io.quorate.client.core.Reason;
import io.quorate.deploy.etcd.EtcdClient;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.TestCertificates;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.MaintenanceGrpc;
import io.quorate.wire.KeyspaceFile;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;

/** Saves one keyspace, and restores it into the running cluster. */
@Timeout(300)
@EmbeddedNodes
class KeyspaceRestoreIT {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final Path FILES = Distribution.freshDirectory("keyspace-restore-files");
    private static final String SHOP = FILES.resolve("shop.qs").toString();

    @AutoClose private static LocalCluster cluster;
    @AutoClose private static KvClient client;
    private static long keyless;

    @BeforeAll
    static void saveAKeyspace() {
        cluster = LocalCluster.started("keyspace-restore", 1);
        cluster.awaitNewestVersion();
        client = LongTimeoutClient.of(cluster.endpoints());
        client.keyspaces().createInNewGroup("shop", KeyspaceLimits.NONE.withKeysMax(100));
        KvClient shop = client.keyspace("shop");
        keyless = shop.leases().grant(HOUR).lease();
        shop.put(utf8("a"), utf8("1"));
        shop.put(utf8("a"), utf8("2"));
        shop.put(utf8("large"), Bytes.wrap(new byte[Limits.VALUE_BYTES_MAX]));
        shop.put(utf8("leased"), Bytes.EMPTY, shop.leases().grant(HOUR).lease());
        shop.put(utf8("timed"), utf8("t"), HOUR);
        assertPrints(0, "saved keyspace shop at revision ", "keyspace", "save", "shop", SHOP);
    }

    @Test
    void aCopyHasTheRevisionsLeasesAndLimits() throws IOException {
        assertEquals(
                "rw-------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(SHOP))));
        assertPrints(0, "sound, keyspace shop", "snapshot", "status", SHOP);

        assertPrints(0, "4 keys", "keyspace", "restore", SHOP, "--as", "copy");

        assertSameKeys("shop", "copy");
        KvClient copy = client.keyspace("copy");
        assertEquals(100, client.keyspaces().describe("copy").keyspace().keysMax());
        assertEquals(HOUR, copy.leases().keep(keyless).ttl());
        long timed = copy.get(utf8("timed")).kv().orElseThrow().lease();
        assertTrue(copy.leases().timeToLive(timed).left().toMinutes() > 50);
        assertTrue(copy.put(utf8("a"), utf8("3")).header().revision() > 1_000_000_000);
        assertEquals(3, copy.get(utf8("a")).kv().orElseThrow().version());
    }

    @Test
    void noRestoreFallsBelowAFloorOrAnEarlierRestore() {
        long floor = 50_000_000_000_000L;
        cluster.kvctl(
                0,
                "keyspace",
                "restore",
                SHOP,
                "--as",
                "high",
                "--copies",
                "1",
                "--revision-floor",
                "" + floor);
        long seen = client.keyspace("high").put(utf8("a"), utf8("3")).header().revision();
        assertTrue(seen > floor);
        client.keyspaces().delete("high");

        cluster.kvctl(0, "keyspace", "restore", SHOP, "--as", "higher");

        assertTrue(client.keyspaces().state("higher").header().revision() > seen);
    }

    @Test
    void optionsShapeTheNewKeyspace() {
        cluster.kvctl(
                0,
                "keyspace",
                "restore",
                SHOP,
                "--as",
                "shaped",
                "--copies",
                "1",
                "--engine",
                "raft",
                "--max-keys",
                "0",
                "--max-bytes",
                "9000000");
        Keyspace shaped = client.keyspaces().describe("shaped").keyspace();
        assertEquals(List.of(0L, 9_000_000L), List.of(shaped.keysMax(), shaped.bytesMax()));
        assertPrints(0, "raft", "group", "describe", "" + shaped.group());
        assertPrints(
                1,
                "nothing was changed",
                "keyspace",
                "restore",
                SHOP,
                "--as",
                "odd",
                "--engine",
                "none");
        assertPrints(
                1,
                "raise it with --max-keys",
                "keyspace",
                "restore",
                SHOP,
                "--as",
                "odd",
                "--max-keys",
                "3");
    }

    @Test
    void theOwnerIsAtHomeInTheRestoredKeyspace() throws IOException {
        String[] restore = {"keyspace", "restore", SHOP, "--as", "owned", "--owner", "ada"};
        assertPrints(1, "nothing was changed", restore);
        Path password = Files.writeString(FILES.resolve("password"), "a-long-password");
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-------"));
        client.auth().enable(Files.readString(password));
        try (KvClient root = signedIn("root", password)) {
            root.users().revokeRole("anonymous", "unrestricted");
            root.users().add("ada", Files.readString(password), List.of());
            try {
                var words = new ArrayList<>(List.of(restore));
                words.addAll(List.of("--user", "root", "--password-file", password.toString()));
                assertPrints(0, "grants are not restored", words.toArray(String[]::new));
                assertEquals(Map.of("ada", "owned"), root.users().details().homes());
                onlyACopyOfItsHomeMovesAnOwner(root, password);

                cluster.kvctl(
                        0,
                        "keyspace",
                        "save",
                        "owned",
                        "-",
                        "--user",
                        "ada",
                        "--password-file",
                        password.toString());
                cluster.kvctl(
                        1,
                        "keyspace",
                        "save",
                        "shop",
                        "-",
                        "--user",
                        "ada",
                        "--password-file",
                        password.toString());
                anOwnerInGroupOneCannotSkipItsRevisions(root, password);
            } finally {
                root.users().delete("ada");
                root.auth().disable();
            }
        }
    }

    private static void onlyACopyOfItsHomeMovesAnOwner(KvClient root, Path password) {
        String asRoot = " --owner ada --user root --password-file " + password;
        String atHome = "ada is at home in the keyspace owned";
        assertPrints(1, atHome, ("keyspace create events --group new" + asRoot).split(" "));
        assertPrints(1, atHome, ("keyspace restore " + SHOP + " --as events" + asRoot).split(" "));
        Path file = FILES.resolve("owned.qs");
        long lease;
        try (KvClient ada = signedIn("ada", password)) {
            lease = ada.keyspace("owned").leases().grant(HOUR).lease();
        }
        assertPrints(
                0,
                "saved",
                ("keyspace save owned " + file + asRoot.replace(" --owner ada", "")).split(" "));

        assertPrints(
                0,
                "no longer owned",
                ("keyspace restore " + file + " --as moved" + asRoot).split(" "));

        root.users().setHome("ada", "owned");
        root.users().setHome("bob", "moved");
        root.users().setPassword("bob", "a-long-password");
        try (KvClient bob = signedIn("bob", password)) {
            assertEquals(HOUR, bob.keyspace("moved").leases().keep(keyless).ttl());
            assertEquals(
                    Reason.LEASE_NOT_FOUND,
                    assertThrows(
                                    NotDoneException.class,
                                    () -> bob.keyspace("moved").leases().keep(lease))
                            .reason());
        } finally {
            root.users().delete("bob");
        }
    }

    private static void anOwnerInGroupOneCannotSkipItsRevisions(KvClient root, Path password) {
        root.keyspaces().create("shared", KeyspaceLimits.NONE);
        root.users().setHome("ada", "shared");
        try (KvClient ada = signedIn("ada", password)) {
            KvClient home = ada.keyspace("shared");
            long revision = home.put(utf8("k"), utf8("v")).header().revision();
            assertEquals(
                    Reason.PERMISSION_DENIED,
                    assertThrows(NotDoneException.class, () -> home.history().skipTo(1 << 20))
                            .reason());
            assertEquals(revision, root.get(utf8("k")).header().revision());
        }
    }

    private static KvClient signedIn(String user, Path password) {
        return TestCertificates.clientBuilder()
                .endpoints(List.of(cluster.endpoints()))
                .options(client.options())
                .credentials(Credentials.passwordFile(user, password))
                .build();
    }

    /** The keys are more than the connection buffers, so the member waits for the reader. */
    @Test
    void etcdsSnapshotHasALeaseThatEndsWhileItsKeysAreRead() throws Exception {
        client.keyspaces().createInNewGroup("slow", KeyspaceLimits.NONE);
        KvClient slow = client.keyspace("slow");
        long lease = slow.leases().grant(HOUR).lease();
        for (int i = 0; i < 24; i++) slow.put(utf8("k" + i), Bytes.wrap(new byte[1 << 20]));
        slow.put(utf8("leased"), Bytes.EMPTY, lease);
        var file = ByteString.newOutput();
        try (var etcd = EtcdClient.in("slow", cluster.endpoints())) {
            var snapshot = etcd.snapshot();
            while (file.size() < 1 << 20) snapshot.read().getBlob().writeTo(file);
            slow.leases().revoke(lease);
            while (snapshot.hasNext()) snapshot.read().getBlob().writeTo(file);
        }
        KeyspaceFile.Summary saved = check(file.toByteString().newInput());
        assertEquals(List.of(25L, 1L), List.of(saved.keys(), saved.leases()));
    }

    @Test
    void aKeyspaceOfGroupOneComesBackUnderItsNameThroughPipes() {
        client.keyspaces().create("small", KeyspaceLimits.NONE);
        client.keyspace("small").put(utf8("k"), utf8("v"), HOUR);
        List<KeyValue> before = keys("small");
        byte[] saved = cluster.kvctl(0, "keyspace", "save", "small", "-").out();
        client.keyspaces().delete("small");

        ProgramResult.run(
                        "kvctl",
                        Map.of("KVCTL_ENDPOINTS", cluster.endpoints()),
                        saved,
                        "keyspace",
                        "restore",
                        "-")
                .expect(0);

        assertEquals(before, keys("small"));
    }

    @Test
    void anEmptyKeyspaceComesBack() {
        String file = FILES.resolve("default.qs").toString();
        cluster.kvctl(0, "keyspace", "save", "default", file);
        assertPrints(0, "0 keys", "keyspace", "restore", file, "--as", "empty");
    }

    @Test
    void aRestoreThatStoppedIsContinuedByItsOwnFile() {
        assertPrints(
                4,
                "run the command again",
                "keyspace",
                "restore",
                SHOP,
                "--as",
                "part",
                "--max-value-bytes",
                "9");
        assertPrints(0, "loading from file ", "keyspace", "describe", "part");
        String other = FILES.resolve("other.qs").toString();
        assertPrints(1, "Finish its restore or import", "keyspace", "save", "part", other);
        cluster.kvctl(0, "keyspace", "save", "default", other);
        assertPrints(1, "part is loading from file ", "keyspace", "restore", other, "--as", "part");

        cluster.kvctl(0, "keyspace", "restore", SHOP, "--as", "part", "--max-value-bytes", "0");

        assertSameKeys("shop", "part");
    }

    @Test
    void aRestoreThatDiedRightAfterTheCreationLeavesNoOpenKeyspace() throws IOException {
        KeyspaceFile.Summary saved = check(Files.newInputStream(Path.of(SHOP)));
        client.keyspaces()
                .createLoading(
                        "early",
                        KeyspaceLimits.NONE,
                        TenantSettings.DEFAULT,
                        "file " + saved.hash(),
                        saved.revision());
        assertPrints(1, "loading", "put", "--keyspace", "early", "a", "1");
        cluster.kvctl(
                0, "snapshot", "save", "--up-to-date", FILES.resolve("with-load.qs").toString());

        cluster.kvctl(0, "keyspace", "restore", SHOP, "--as", "early");

        assertSameKeys("shop", "early");
    }

    private static KeyspaceFile.Summary check(InputStream file) throws IOException {
        try (file) {
            return new KeyspaceFile.Reader(file).check();
        }
    }

    @Test
    void aFullHistoryRaisesEtcdsAlarmUntilACompactionAndItsLimitIsSaved() {
        assertPrints(
                0,
                "0 of 1024 bytes of history",
                "keyspace",
                "create",
                "busy",
                "--group",
                "new",
                "--max-history-bytes",
                "1KiB");
        try (var etcd = EtcdClient.in("busy", cluster.endpoints())) {
            ByteString key = EtcdClient.bytes("k");
            ByteString value = ByteString.copyFrom(new byte[1000]);
            etcd.put(key, value);
            assertEquals(List.of(), alarms(etcd));
            long revision = etcd.put(key, value);

            String refusal =
                    assertThrows(RuntimeException.class, () -> etcd.put(key, key)).getMessage();
            assertTrue(refusal.contains("database space exceeded"), refusal);
            assertEquals(List.of("NOSPACE", "alarm:NOSPACE"), alarms(etcd));
            assertPrints(1, "Run 'kvctl compact'", "put", "--keyspace", "busy", "k", "v");
            assertPrints(
                    0,
                    "\"history_bytes\":1066,\"history_bytes_max\":1024",
                    "keyspace",
                    "describe",
                    "busy",
                    "-o",
                    "json");

            etcd.call(
                    KVGrpc.getCompactMethod(),
                    Etcd.CompactionRequest.newBuilder().setRevision(revision).build());
            assertEquals(List.of(), alarms(etcd));
            etcd.put(key, key);
        }
        assertPrints(
                0,
                "1033 of 2000 bytes of history",
                "keyspace",
                "alter",
                "busy",
                "--max-history-bytes",
                "2000");
        String file = FILES.resolve("busy.qs").toString();
        cluster.kvctl(0, "keyspace", "save", "busy", file);
        cluster.kvctl(0, "keyspace", "restore", file, "--as", "busy-2");
        assertPrints(0, "0 of 2000 bytes of history", "keyspace", "describe", "busy-2");
        cluster.kvctl(
                0, "keyspace", "restore", file, "--as", "busy-3", "--max-history-bytes", "3000");
        assertPrints(0, "0 of 3000 bytes of history", "keyspace", "describe", "busy-3");

        assertPrints(
                1,
                "a group of its own",
                "keyspace",
                "alter",
                "default",
                "--max-history-bytes",
                "1");
        assertPrints(
                2,
                "without '--group new'",
                "keyspace",
                "create",
                "odd",
                "--max-history-bytes",
                "1");
    }

    /** What etcd's Alarm lists, and then the errors in its Status. */
    private static List<String> alarms(EtcdClient etcd) {
        List<String> all = new ArrayList<>();
        for (var alarm :
                etcd.call(MaintenanceGrpc.getAlarmMethod(), Etcd.AlarmRequest.getDefaultInstance())
                        .getAlarmsList()) all.add(alarm.getAlarm().name());
        all.addAll(
                etcd.call(MaintenanceGrpc.getStatusMethod(), Etcd.Empty.getDefaultInstance())
                        .getErrorsList());
        return all;
    }

    @Test
    void badInputChangesNothing() throws IOException {
        assertPrints(
                1,
                "the keyspace shop exists: delete it, or choose another name",
                "keyspace",
                "restore",
                SHOP);
        assertPrints(1, "exists already", "keyspace", "save", "shop", SHOP);
        assertPrints(1, "leave out --from", "keyspace", "restore", SHOP, "--from", "shop");
        cluster.kvctl(0, "keyspace", "create", "ring", "--replication", "quorum");
        Path bad = FILES.resolve("bad.qs");
        assertPrints(
                1,
                "use 'kvctl export --keyspace ring'",
                "keyspace",
                "save",
                "ring",
                bad.toString());
        assertPrints(1, "there is no file", "keyspace", "restore", bad.toString());
        byte[] bytes = Files.readAllBytes(Path.of(SHOP));
        bytes[bytes.length / 2] ^= 1;
        Files.write(bad, bytes);
        assertPrints(1, "it is damaged", "keyspace", "restore", bad.toString(), "--as", "bad");
        assertPrints(1, "it is damaged", "snapshot", "status", bad.toString());
        try (var gzip = new GZIPOutputStream(Files.newOutputStream(bad))) {
            gzip.write(bytes);
        }
        assertPrints(1, "unpack it with gunzip", "keyspace", "restore", bad.toString());
        assertFalse(cluster.kvctl(0, "keyspace", "list").text().contains("bad"));
    }

    @Test
    void oneKeyspaceIsTakenOutOfAWholeBackup() {
        String whole = FILES.resolve("whole").toString();
        cluster.kvctl(0, "snapshot", "save", "--directory", whole);
        assertPrints(1, "choose one keyspace with --from", "keyspace", "restore", whole);

        cluster.packagedKvctl(0, "keyspace", "restore", whole, "--from", "shop", "--as", "taken");

        assertSameKeys("shop", "taken");
        String error =
                cluster.packagedKvctl(1, "keyspace", "restore", whole, "--from", "nowhere").err();
        assertTrue(error.contains("nowhere") && error.lines().count() == 1, error);
    }

    private static void assertPrints(int code, String words, String... arguments) {
        ProgramResult result = cluster.kvctl(code, arguments);
        assertTrue((result.text() + result.err()).contains(words), result::toString);
    }

    private static void assertSameKeys(String expected, String actual) {
        assertEquals(keys(expected), keys(actual));
    }

    private static List<KeyValue> keys(String keyspace) {
        return client.keyspace(keyspace).range(RangeQuery.prefix(Bytes.EMPTY)).kvs();
    }
}
