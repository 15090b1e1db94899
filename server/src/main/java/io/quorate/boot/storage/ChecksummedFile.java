package io.quorate.boot.storage;

import io.quorate.adapter.file.FileDisk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A small text file whose last line is a checksum of the others. A write replaces it atomically, so
 * after any failure it has either the old or the new text.
 */
final class ChecksummedFile {

    /** The size limit for reading a checksummed file, in bytes. Any {@link RosterFile} fits. */
    static final int BYTES_MAX = 4 << 20;

    private static final String CHECKSUM_PREFIX = "crc32c: ";

    private ChecksummedFile() {}

    /** Replaces the file durably. When this returns, a power cut cannot undo it. */
    static void write(Path path, String text) throws IOException {
        Path temporary = path.resolveSibling(path.getFileName() + ".new");
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(withChecksum(text));
        try (var channel =
                FileChannel.open(
                        temporary,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            while (bytes.hasRemaining()) channel.write(bytes);
            channel.force(true);
        }
        Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
        FileDisk.fsync(path.toAbsolutePath().getParent());
    }

    /**
     * Reads the text without its checksum; empty if there is no file.
     *
     * @param corrupt makes the exception for a wrong checksum, given the file's whole text
     */
    static Optional<String> read(Path path, Function<String, IOException> corrupt)
            throws IOException {
        byte[] bytes;
        try (var in = Files.newInputStream(path)) {
            bytes = in.readNBytes(BYTES_MAX + 1);
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
        String text = bytes.length > BYTES_MAX ? "" : decode(bytes).orElse("");
        String body = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM_PREFIX)));
        if (!text.equals(withChecksum(body))) throw corrupt.apply(text);
        return Optional.of(body);
    }

    /**
     * Reads a file whose whole text must match a pattern.
     *
     * @param corrupt makes the exception for a wrong checksum, or a text that does not match
     * @return the match; empty if there is no file
     */
    static Optional<Matcher> readMatching(Path path, Pattern pattern, Supplier<IOException> corrupt)
            throws IOException {
        Optional<Matcher> parts = read(path, _ -> corrupt.get()).map(pattern::matcher);
        if (parts.isPresent() && !parts.get().matches()) throw corrupt.get();
        return parts;
    }

    private static Optional<String> decode(byte[] bytes) {
        try {
            var decoder = StandardCharsets.UTF_8.newDecoder();
            return Optional.of(decoder.decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException notText) {
            return Optional.empty();
        }
    }

    private static String withChecksum(String text) {
        var checksum = new CRC32C();
        checksum.update(text.getBytes(StandardCharsets.UTF_8));
        return text + CHECKSUM_PREFIX + "%08x\n".formatted(checksum.getValue());
    }
}
