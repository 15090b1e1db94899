package io.quorate.cli.output;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The standard streams of kvctl. Standard output is a plain stream and not a {@code PrintStream},
 * which would swallow failures.
 *
 * @param err standard error, for messages to the user, always in UTF-8; callers must flush it
 * @param environment the environment variables
 */
public record Streams(
        InputStream in,
        OutputStream out,
        PrintWriter err,
        boolean inIsTerminal,
        boolean outIsTerminal,
        boolean errIsTerminal,
        Map<String, String> environment) {

    private static final int BUFFER_BYTES = 64 * 1024;

    public static Streams ofProcess() {
        var err = new FileOutputStream(FileDescriptor.err);
        return new Streams(
                new FileInputStream(FileDescriptor.in),
                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), BUFFER_BYTES),
                new PrintWriter(err, true, StandardCharsets.UTF_8),
                isTerminal(0),
                isTerminal(1),
                isTerminal(2),
                System.getenv());
    }

    /** Where temporary files go: {@code TMPDIR}, or else the JVM's directory for them. */
    public Path temporaryDirectory() {
        String named = environment.getOrDefault("TMPDIR", "");
        return Path.of(named.isEmpty() ? System.getProperty("java.io.tmpdir") : named);
    }

    /** Whether a descriptor is a terminal. Tries /proc first, as System.console loads slowly. */
    @SuppressWarnings("SystemConsoleNull") // System.console() can return null in Java 25
    private static boolean isTerminal(int descriptor) {
        try {
            Path link = Path.of("/proc/self/fd/" + descriptor);
            String target = Files.readSymbolicLink(link).toString();
            return target.startsWith("/dev/pts/")
                    || target.startsWith("/dev/tty")
                    || target.equals("/dev/console");
        } catch (IOException | UnsupportedOperationException noProc) {
            return System.console() != null && System.console().isTerminal();
        }
    }

    /**
     * The standard input for a child process. While {@code kvctl shell} runs a script, the child
     * gets /dev/null, so that the child cannot consume the rest of the script.
     */
    public Redirect inputOfProcesses() {
        boolean isScript = in instanceof NoInput && !isTerminal(0);
        return isScript ? Redirect.from(new File("/dev/null")) : Redirect.INHERIT;
    }

    /** Whether a person types the input and reads the output. */
    public boolean isInteractive() {
        return inIsTerminal && outIsTerminal;
    }

    /** Whether to colour what goes to standard output. */
    public boolean colours() {
        return outIsTerminal
                && environment.getOrDefault("NO_COLOR", "").isEmpty()
                && !environment.getOrDefault("TERM", "").equals("dumb");
    }

    /** Writes a line of text to standard output. */
    public void line(String text) throws BrokenStream {
        write((text + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Writes the line "LABEL: a, b" to standard output, or nothing if there are no names. */
    public void listLine(String label, List<String> names) throws BrokenStream {
        if (!names.isEmpty()) line(label + ": " + String.join(", ", names));
    }

    /** Writes a line of text to standard error. */
    public void error(String text) {
        err.println(text);
    }

    /** Writes bytes to standard output. */
    public void write(byte[] bytes) throws BrokenStream {
        try {
            out.write(bytes);
        } catch (IOException failed) {
            throw new BrokenStream(failed);
        }
    }

    public void flush() throws BrokenStream {
        try {
            out.flush();
        } catch (IOException failed) {
            throw new BrokenStream(failed);
        }
    }

    /** Writing to standard output failed. */
    public static final class BrokenStream extends IOException {

        private static final long serialVersionUID = 1L;

        public BrokenStream(IOException cause) {
            super(cause.getMessage(), cause);
        }

        /**
         * Whether the reader has closed the pipe, as {@code head} does. Asks the kernel first,
         * because the exception's message "Broken pipe" may be in another language.
         */
        public boolean readerIsGone() {
            return OutputPipe.isReaderGone()
                    || String.valueOf(getMessage()).contains("Broken pipe");
        }
    }

    /**
     * The standard input of a command that runs in kvctl's shell: every read fails. If the command
     * could read the real standard input, it would consume the shell's next commands.
     */
    @SuppressWarnings("InputStreamSlowMultibyteRead") // every read throws at its first byte
    public static final class NoInput extends InputStream {

        @Override
        public int read() throws IOException {
            throw new IOException(
                    "commands in the shell have none, so write the value on the line");
        }
    }
}
