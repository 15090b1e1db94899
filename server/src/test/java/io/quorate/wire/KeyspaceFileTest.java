package io.quorate.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;

import io.quorate.v1.KeyValue;
import io.quorate.v1.Keyspace;
import io.quorate.v1.KeyspaceLimits;
import io.quorate.v1.SavedLease;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;

final class KeyspaceFileTest {

    private static final Keyspace SHOP =
            Keyspace.newBuilder()
                    .setName("shop")
                    .setLimits(KeyspaceLimits.newBuilder().setKeysMax(50))
                    .build();
    private static final SavedLease LEASE =
            SavedLease.newBuilder().setId(Long.MAX_VALUE).setTtlMs(5).build();

    private static KeyValue kv(String key, int valueBytes) {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .setCreateRevision(2)
                .setModRevision(7)
                .setVersion(3)
                .build();
    }

    private static byte[] file(List<KeyValue> keys) throws IOException {
        var out = new ByteArrayOutputStream();
        var writer = new KeyspaceFile.Writer(out, SHOP.toBuilder().setGroup(4).build(), 7);
        writer.keys(keys);
        writer.leases(List.of(LEASE));
        writer.finish();
        return out.toByteArray();
    }

    private static KeyspaceFile.Reader reader(byte[] file) throws IOException {
        return new KeyspaceFile.Reader(new ByteArrayInputStream(file));
    }

    private static String refusal(byte[] file) {
        return assertThrows(KeyspaceFile.InvalidException.class, () -> reader(file).check())
                .getMessage();
    }

    @Test
    void keysOfMoreThanAPageComeBack() throws IOException {
        List<KeyValue> keys = IntStream.range(0, 7).mapToObj(i -> kv("k" + i, 1_500_000)).toList();
        KeyspaceFile.Reader reader = reader(file(keys));
        List<KeyValue> read = new ArrayList<>();
        List<SavedLease> leases = new ArrayList<>();
        for (var page = reader.next(); page.isPresent(); page = reader.next()) {
            read.addAll(page.get().keys());
            leases.addAll(page.get().leases());
        }
        assertTrue(keys.equals(read));
        assertEquals(List.of(LEASE), leases);
        KeyspaceFile.Summary summary = reader.check();
        assertEquals(
                new KeyspaceFile.Summary(SHOP, 7, 7, 7 * 1_500_002, 1, summary.hash()), summary);
    }

    @Test
    void everyFileEndsAsEtcdctlDemands() throws IOException {
        for (int valueBytes = 0; valueBytes < 600; valueBytes++) {
            byte[] file = file(List.of(kv("a", valueBytes)));
            assertEquals(32, file.length % 512);
            byte[] hash = BackupFrame.sha256().digest(Arrays.copyOf(file, file.length - 32));
            assertEquals(HexFormat.of().formatHex(hash), reader(file).check().hash());
        }
    }

    @Test
    void everyFlippedBitIsFound() throws IOException {
        byte[] file = file(List.of(kv("a", 3), kv("b", 0)));
        for (int bit = 0; bit < file.length * 8; bit++) {
            byte[] damaged = file.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            assertTrue(refusal(damaged).startsWith("it "));
        }
        file[file.length - 40] = 1;
        assertEquals("it is damaged: its SHA-256 does not match", refusal(file));
    }

    @Test
    void everyOtherLengthIsFound() throws IOException {
        byte[] file = file(List.of(kv("a", 3)));
        assertEquals("it is empty", refusal(new byte[0]));
        for (int length = 1; length < file.length; length++)
            assertEquals("it is cut short", refusal(Arrays.copyOf(file, length)));
        assertEquals(
                "it has extra bytes after its end", refusal(Arrays.copyOf(file, file.length + 1)));
    }

    @Test
    void aHugePageIsNotRead() throws IOException {
        byte[] file = ByteBuffer.wrap(file(List.of())).putInt(21, Integer.MAX_VALUE).array();
        assertEquals("it is damaged: the length of a page is wrong before byte 25", refusal(file));
    }

    @Test
    void keysThatNoKeyspaceHoldsAreRefusedDespiteTheirHash() throws IOException {
        assertTrue(
                refusal(file(List.of(kv("b", 0), kv("a", 0)))).contains("the order of its keys"));
        KeyValue future = kv("a", 0).toBuilder().setModRevision(8).build();
        assertTrue(refusal(file(List.of(future))).contains("a key's revision"));
    }

    @Test
    void otherFormatsAreNamed() throws IOException {
        byte[] newer = ByteBuffer.wrap(file(List.of())).putInt(8, 2).array();
        assertEquals("it has format 2, and this release reads up to format 1", refusal(newer));
        byte[] bolt = ByteBuffer.allocate(4096).putInt(16, 0xEDDA0CED).array();
        assertTrue(refusal(bolt).startsWith("it is a database of etcd"));
        assertTrue(refusal("{\"export\":\"begin\"}".getBytes(UTF_8)).contains("an export"));
        assertEquals(
                "it is not a file of kvctl keyspace save", refusal("key,value".getBytes(UTF_8)));
    }

    @Test
    void aWholeBackupIsToldApart(@TempDir Path directory) throws IOException {
        var head = new ByteArrayOutputStream();
        BackupFrame.writeHead(head, List.of());
        Path whole = Files.write(directory.resolve(BackupFrame.MANIFESTS_FILE), head.toByteArray());
        Path one = Files.write(directory.resolve("one"), file(List.of()));
        assertEquals("it is the backup of a whole cluster", refusal(head.toByteArray()));
        assertTrue(KeyspaceFile.isWholeBackup(whole) && KeyspaceFile.isWholeBackup(directory));
        assertTrue(KeyspaceFile.isOne(one));
        assertFalse(
                KeyspaceFile.isOne(whole)
                        || KeyspaceFile.isOne(directory)
                        || KeyspaceFile.isWholeBackup(one));
    }
}
