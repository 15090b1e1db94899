package io.quorate.cli.base;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** Names the temporary file that an atomic write fills and then renames to its target. */
public final class TempFileName {

    private static final AtomicLong LAST = new AtomicLong();

    private TempFileName() {}

    /**
     * A temporary file name that is unique to this process. It is in the same directory as {@code
     * file}, and so on the same file system.
     */
    public static Path of(Path file) {
        String own = ProcessHandle.current().pid() + "-" + LAST.incrementAndGet();
        return file.resolveSibling(file.getFileName() + "." + own + ".part");
    }
}
