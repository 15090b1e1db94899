package io.quorate.cli.base;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.output.FileErrors;
import io.quorate.v1.DirectoryReport;
import io.quorate.wire.DirectoryReportText;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a file to which the output of {@code kvd --inspect} was saved. */
public final class DirectoryReportFile {

    /**
     * The size limit of a report file. A real report stays far below this limit, even with the
     * maximum numbers of groups and of members per group.
     */
    static final int BYTES_MAX = 16 << 20;

    private DirectoryReportFile() {}

    /**
     * Reads and parses a saved report. Throws an exception that names the file, unless the file
     * contains exactly one complete report.
     */
    public static DirectoryReport read(Path file) throws IOException {
        FileErrors.checkIsNoDirectory(file);
        byte[] bytes;
        try (var in = Files.newInputStream(file)) {
            bytes = in.readNBytes(BYTES_MAX + 1);
        } catch (NoSuchFileException missing) {
            throw new IOException(file + " does not exist", missing);
        }
        if (bytes.length > BYTES_MAX)
            throw new IOException(file + " is too large for a report of 'kvd --inspect'");
        String text = decode(file, bytes);
        try {
            return DirectoryReportText.parse(text);
        } catch (IOException refused) {
            throw new IOException(file + " " + refused.getMessage(), refused);
        }
    }

    /**
     * Decodes the file as UTF-8, or as UTF-16 if it begins with a UTF-16 byte order mark.
     * PowerShell saves a command's output in that form.
     */
    private static String decode(Path file, byte[] bytes) throws IOException {
        boolean isUtf16 = bytes.length >= 2 && (bytes[0] & 0xFF) + (bytes[1] & 0xFF) == 0xFF + 0xFE;
        return isUtf16
                ? new String(bytes, UTF_16)
                : new String(ByteOrderMark.strip(file.toString(), bytes), UTF_8);
    }
}
