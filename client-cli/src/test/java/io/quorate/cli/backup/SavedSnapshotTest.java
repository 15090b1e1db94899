package io.quorate.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.cli.KvctlRun;
import io.quorate.wire.BackupFrame;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/** A saved snapshot is what was saved to the last bit, or it is said that it is not. */
class SavedSnapshotTest {

    private static final byte[] CONTENT = "some rows".getBytes(StandardCharsets.UTF_8);

    private static byte[] manifest() {
        byte[] name = "CURRENT".getBytes(StandardCharsets.US_ASCII);
        ByteBuffer to = ByteBuffer.allocate(36 + 42 + name.length);
        to.putInt(0x51534E50).putInt(1).putLong(3).putLong(70).putLong(50).putInt(1);
        to.putShort((short) name.length).put(name).putLong(CONTENT.length);
        to.put(BackupFrame.sha256().digest(CONTENT));
        return to.array();
    }

    /** Group 3 has ended while the backup was saved. */
    private static byte[] saved(Integer... otherGroups) throws IOException {
        var out = new ByteArrayOutputStream();
        BackupFrame.writeHead(out, List.of(otherGroups));
        for (int group : Stream.concat(Stream.of(1), Stream.of(otherGroups)).toList()) {
            if (group == 3) {
                BackupFrame.writeEnded(out);
            } else {
                BackupFrame.writeWithHash(out, manifest());
                out.write(CONTENT);
            }
        }
        return out.toByteArray();
    }

    private static SortedMap<Integer, SavedSnapshot> check(byte[] bytes) throws IOException {
        return BackupFile.check(Path.of("-"), new ByteArrayInputStream(bytes));
    }

    @Test
    void saysWhatItHolds() throws IOException {
        SavedSnapshot snapshot = check(saved()).get(1);
        assertEquals(50, snapshot.revision());
        assertEquals(70, snapshot.index());
        assertEquals(3, snapshot.term());
        assertEquals(CONTENT.length, snapshot.bytes());
        assertEquals("CURRENT", snapshot.files().getFirst().name());
        assertEquals(Set.of(1, 2, 7), check(saved(2, 3, 7)).keySet());
    }

    @Test
    void severalGroupsAreAListInJson() throws IOException {
        KvctlRun ran = KvctlRun.with(Map.of(), saved(2), "snapshot", "status", "-", "-o", "json");
        String expected =
                """
                {"file":"-","revision":50,"term":3,"index":70,"bytes":18,"files":2,"groups":[\
                {"group":1,"revision":50,"term":3,"index":70,"bytes":9,"files":1},\
                {"group":2,"revision":50,"term":3,"index":70,"bytes":9,"files":1}]}
                """;
        assertEquals(expected, ran.out(), ran.err());
    }

    static Stream<byte[]> files() throws IOException {
        return Stream.of(saved(), saved(2, 3, 7));
    }

    @ParameterizedTest
    @MethodSource("files")
    void anyOtherBitIsNoticed(byte[] sound) {
        for (int bit = 0; bit < 8 * sound.length; bit++) {
            byte[] damaged = sound.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            assertThrows(SavedSnapshot.CorruptException.class, () -> check(damaged), "bit " + bit);
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void aTruncatedOrExtendedFileIsDetected(byte[] sound) {
        for (int length = 0; length < sound.length; length++) {
            byte[] cut = Arrays.copyOf(sound, length);
            assertThrows(SavedSnapshot.CorruptException.class, () -> check(cut), length + " bytes");
        }
        byte[] longer = Arrays.copyOf(sound, sound.length + 1);
        assertThrows(SavedSnapshot.CorruptException.class, () -> check(longer));
    }
}
