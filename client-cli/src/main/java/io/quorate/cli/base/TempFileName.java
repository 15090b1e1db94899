package io.quorate.cli.base;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** Names the temporary file that an atomic write fills and then renames to its target. */
public final class TempFileName {

    private static final AtomicLong LAST = new AtomicLong();

    private TempFileName() {}

    /** A temporary name unique to this process, in the file's directory and so on the same disk. */
    public static Path of(Path file) {
        String own = ProcessHandle.current().pid() + "-" + LAST.incrementAndGet();
        return file.resolveSibling(file.getFileName() + "." + own + ".part");
    }
}
