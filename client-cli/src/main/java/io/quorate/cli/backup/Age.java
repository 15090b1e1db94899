package io.quorate.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Encrypts and decrypts with the program {@code age}. */
final class Age {

    private Age() {}

    /**
     * Throws {@code IllegalArgumentException} if the {@code age} program cannot be run, or if one
     * of the recipients (the public keys to encrypt to) is invalid.
     */
    static void check(List<String> recipients) {
        // Reject a secret key here: age would quote it in its error message, which may be logged.
        if (recipients.stream().anyMatch(key -> key.contains("AGE-SECRET-KEY-")))
            throw new IllegalArgumentException("--encrypt-to takes the public key, not the secret");
        try {
            encrypt(recipients, InputStream.nullInputStream(), OutputStream.nullOutputStream());
        } catch (IOException wrong) {
            throw new IllegalArgumentException("--encrypt-to: " + wrong.getMessage(), wrong);
        }
    }

    /** Throws {@code IllegalArgumentException} if the {@code age} program cannot be run. */
    static void checkIsInstalled() {
        try {
            run(
                    Stream.of("--version"),
                    InputStream.nullInputStream(),
                    OutputStream.nullOutputStream());
        } catch (IOException missing) {
            throw new IllegalArgumentException(missing.getMessage(), missing);
        }
    }

    static void encrypt(List<String> recipients, InputStream in, OutputStream out)
            throws IOException {
        run(recipients.stream().map(recipient -> "--recipient=" + recipient), in, out);
    }

    static void decrypt(Path identity, InputStream in, OutputStream out) throws IOException {
        run(Stream.of("--decrypt", "--identity=" + pathForChild(identity)), in, out);
    }

    /**
     * Translates a path so that the child process {@code age} can open it. A shell passes {@code
     * <(command)} as a path like {@code /dev/fd/63}, but the child does not inherit this process's
     * file descriptors, so such paths become {@code /proc/PID/fd/63}.
     */
    static Path pathForChild(Path file) {
        String own = "/proc/" + ProcessHandle.current().pid() + "/fd/";
        return Path.of(
                file.toAbsolutePath()
                        .toString()
                        .replaceFirst("^/dev/stdin$", "/dev/fd/0")
                        .replaceFirst("^/(dev|proc/self)/fd/", own));
    }

    private static void run(Stream<String> arguments, InputStream in, OutputStream out)
            throws IOException {
        Process age;
        try {
            age = new ProcessBuilder(Stream.concat(Stream.of("age"), arguments).toList()).start();
        } catch (IOException missing) {
            throw new IOException(
                    "cannot run the program 'age'; install it, as with 'apt-get install age'",
                    missing);
        }
        Future<Long> input;
        Future<byte[]> errors;
        int code;
        try (var threads = Executors.newCachedThreadPool()) {
            try {
                input = threads.submit(() -> feed(age, in));
                errors = threads.submit(age.getErrorStream()::readAllBytes);
                age.getInputStream().transferTo(out);
                code = age.onExit().join().exitValue();
            } catch (IOException failed) {
                age.destroyForcibly();
                throw failed;
            }
        }
        if (code != 0) {
            boolean isRead = errors.state() == Future.State.SUCCESS;
            throw new BackupError("AGE", message(code, isRead ? errors.resultNow() : new byte[0]));
        }
        // age cannot tell truncated input from complete input, so exit code 0 does not prove that
        // it was fed the whole file.
        if (input.state() != Future.State.SUCCESS)
            throw new IOException("age did not get the whole file");
    }

    private static long feed(Process age, InputStream in) throws IOException {
        try (OutputStream to = age.getOutputStream()) {
            return in.transferTo(to);
        }
    }

    private static String message(int code, byte[] errors) {
        String said =
                new String(errors, UTF_8)
                        .lines()
                        .filter(line -> !line.isBlank() && !line.contains("report unexpected"))
                        .map(line -> line.replaceFirst("^age: (error: )?", ""))
                        .collect(Collectors.joining("; "));
        return said.isEmpty() ? "age ended with exit code " + code : "age says: " + said;
    }
}
