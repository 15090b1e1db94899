package io.quorate.boot.exit;

public enum ExitCode {
    DONE(0, "stopped on request, or only printed something"),
    CANNOT_START(1, "cannot start: the data directory, a file or an address is not available"),
    USAGE(2, "the settings are wrong; kvd changed nothing"),
    HALTED(3, "stopped on a broken invariant or a failed disk; the log says which"),
    /**
     * Off-heap memory ran out. The data on the disk is intact. A full heap does not give this exit
     * code: the JVM then exits by itself, with exit code 1.
     */
    OUT_OF_MEMORY(4, "ran out of memory; you can start it again");

    /** The exit code for a failure that ends the process. */
    public static ExitCode of(Throwable failure) {
        if (failure instanceof StartupException) return CANNOT_START;
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof OutOfMemoryError) return OUT_OF_MEMORY;
        }
        return HALTED;
    }

    private final int code;
    private final String meaning;

    ExitCode(int code, String meaning) {
        this.code = code;
        this.meaning = meaning;
    }

    public int code() {
        return code;
    }

    public String meaning() {
        return meaning;
    }
}
