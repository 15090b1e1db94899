package io.quorate.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;

/** Kills processes and runs cleanup commands when this JVM ends, even if it is killed. */
public final class Orphans {

    private Orphans() {}

    /** Kills the given process if this JVM exits first. */
    public static void watch(Process process) {
        Process shell = atTheEnd("kill -KILL \"$1\"", Long.toString(process.pid()));
        var unused = process.onExit().thenRun(shell::destroyForcibly);
    }

    /**
     * Starts a shell that runs commands when this JVM ends, or as soon as the caller closes the
     * shell's standard input. The commands get {@code argument} as {@code $1}.
     */
    public static Process atTheEnd(String commands, String argument) {
        // The shell blocks in 'read' until this JVM exits and so closes the shell's input. The trap
        // lets the shell survive signals sent to the process group.
        String script = "trap '' HUP INT TERM; read -r end; " + commands;
        try {
            return new ProcessBuilder("sh", "-c", script, "sh", argument)
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
        } catch (IOException noShell) {
            throw new UncheckedIOException(noShell);
        }
    }
}
