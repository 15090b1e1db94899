package io.quorate.deploy.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The kernel's counters of the machine's disks. A process's own count of written bytes is too high:
 * it has whole pages of the cache, which may be far larger than what changed in them.
 */
final class DiskStats {

    /** The index of the written sectors in a disk's {@code stat} file. */
    private static final int SECTORS_WRITTEN = 6;

    private DiskStats() {}

    /** The bytes written to all disks since the machine started. */
    static long writtenBytes() throws IOException {
        long sectors = 0;
        try (var disks = Files.newDirectoryStream(Path.of("/sys/block"))) {
            for (Path disk : disks) {
                if (Files.notExists(disk.resolve("device"))) continue;
                String[] counters = Files.readString(disk.resolve("stat")).strip().split(" +", -1);
                sectors += Long.parseLong(counters[SECTORS_WRITTEN]);
            }
        }
        return sectors * 512;
    }
}
