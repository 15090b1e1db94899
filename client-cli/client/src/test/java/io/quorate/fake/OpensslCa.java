package io.quorate.fake;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A certificate authority whose files {@code openssl} writes, as operators' own are. */
public final class OpensslCa {

    private static final String NEW_KEY = "-nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256";

    private final Path directory;

    /** Makes {@code ca.crt} and {@code ca.key} in a new directory. */
    public OpensslCa(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        String name = " -subj /CN=" + directory.getFileName();
        run(directory, "req -x509 " + NEW_KEY + " -keyout ca.key -out ca.crt" + name);
    }

    /** It has the CA's certificate, and no {@code tls.crt}. */
    public Path directory() {
        return directory;
    }

    /** Makes or renews a directory of TLS, for names such as {@code IP:127.0.0.1}. */
    public Path issue(String name, String names) throws IOException {
        return issue(name, names, NEW_KEY, 1);
    }

    public Path issueExpired(String name, String names) throws IOException {
        return issue(name, names, NEW_KEY, -1);
    }

    /** With a key of a kind such as {@code rsa:2048}. */
    public Path issueWithKey(String name, String names, String kind) throws IOException {
        return issue(name, names, "-nodes -newkey " + kind, 1);
    }

    private Path issue(String name, String names, String key, int days) throws IOException {
        Path its = Files.createDirectories(directory.resolve(name));
        String subject = " -subj /CN=" + name + " -addext subjectAltName=" + names;
        run(its, "req " + key + " -keyout tls.key -out request" + subject);
        run(
                its,
                "x509 -req -in request -copy_extensions copy -CA ../ca.crt -CAkey ../ca.key"
                        + " -out tls.crt -days "
                        + days);
        Files.writeString(its.resolve("ca.crt"), Files.readString(directory.resolve("ca.crt")));
        return its;
    }

    /** Runs {@code openssl} in a directory, and returns what it prints. */
    public static String run(Path directory, String words) throws IOException {
        List<String> command = new ArrayList<>(List.of("openssl"));
        command.addAll(List.of(words.split(" ")));
        var builder = new ProcessBuilder(command).directory(directory.toFile());
        Process process = builder.redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.onExit().join().exitValue() != 0) throw new IOException(words + ": " + output);
        return output;
    }
}
