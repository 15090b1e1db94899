package io.quorate.adapter.rocks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.zip.CRC32C;

/**
 * Finds the blob file that has a wrong checksum, because RocksDB's error does not name it. The
 * format is that of RocksDB's db/blob/blob_log_format.h.
 */
final class BlobCheck {

    private static final Logger LOG = LoggerFactory.getLogger(BlobCheck.class);

    private static final int MAGIC = 0x00248f37;
    private static final int FILE_HEADER_BYTES = 30;
    private static final int FILE_FOOTER_BYTES = 32;

    /** A record begins with two lengths and a time, their checksum, and that of key and value. */
    private static final int RECORD_HEADER_BYTES = 32;

    private static final int RECORD_FIELDS_BYTES = 24;

    private BlobCheck() {}

    /** Logs the damaged blob files from another thread, if {@code damage} is of a blob. */
    static void logDamagedFiles(Path store, String damage) {
        if (damage.toLowerCase(Locale.ROOT).contains(" blob"))
            Thread.ofPlatform().name("blob-check").daemon().start(() -> logDamagedFiles(store));
    }

    private static void logDamagedFiles(Path store) {
        try (var files = Files.newDirectoryStream(store, "*.blob")) {
            for (Path file : files) {
                if (!isIntact(file)) LOG.error("the blob file {} is damaged", file);
            }
        } catch (IOException replaced) {
            LOG.info("cannot check all blob files in {}: {}", store, replaced.toString());
        }
    }

    private static boolean isIntact(Path path) throws IOException {
        try (FileChannel file = FileChannel.open(path)) {
            long end = file.size() - FILE_FOOTER_BYTES;
            if (read(file, 0, Integer.BYTES).getInt(0) != MAGIC) return false;
            long at = FILE_HEADER_BYTES;
            while (at < end) {
                ByteBuffer header = read(file, at, RECORD_HEADER_BYTES);
                int ofFields = checksum(header.slice(0, RECORD_FIELDS_BYTES));
                long bytes = header.getLong(0) + header.getLong(Long.BYTES);
                at += RECORD_HEADER_BYTES;
                if (header.getInt(RECORD_FIELDS_BYTES) != ofFields || bytes > end - at)
                    return false;
                int ofContent = checksum(read(file, at, Math.toIntExact(bytes)));
                if (header.getInt(RECORD_FIELDS_BYTES + Integer.BYTES) != ofContent) return false;
                at += bytes;
            }
            return at == end;
        }
    }

    /** Reads a part of a file, with zeros for what lies beyond its end. */
    private static ByteBuffer read(FileChannel file, long at, int bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
        while (buffer.hasRemaining() && file.read(buffer, at + buffer.position()) >= 0) {}
        return buffer.clear();
    }

    /** CRC-32C, masked as RocksDB stores it. */
    private static int checksum(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
    }
}
