package io.quorate.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.process.EmbeddedRuntime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A temporary directory for a cluster's certificates from {@code kvctl cert dev}. */
final class Certificates implements AutoCloseable {

    static final String USER = "root";
    static final List<String> FILES = List.of("ca.crt", "tls.crt", "tls.key");

    private final TemporaryDirectory directory = new TemporaryDirectory();
    private final String ofClients;

    /** {@code ofClients} is the value for kvd's {@code --client-certs}: "demand" or "ask". */
    Certificates(String ofClients) {
        this.ofClients = ofClients;
    }

    /** The {@code kvctl} arguments that write the certificates of some members to a directory. */
    static List<String> command(String into, List<String> ids) {
        List<String> words = new ArrayList<>(List.of("cert", "dev", into));
        for (String id : ids) words.add(id + "=127.0.0.1,localhost");
        return words;
    }

    /** The flags of a member that speaks only TLS. */
    List<String> flags(String itsDirectory) {
        return List.of("--tls-dir=" + itsDirectory, "--client-certs=" + ofClients);
    }

    /** Issues the certificates with the {@code kvctl} of a distribution. */
    void issue(Path distribution, List<String> ids) {
        List<String> command = command(directory.path().toString(), ids);
        command.add(0, distribution.resolve("bin/kvctl").toString());
        try {
            Process kvctl = new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(kvctl.getInputStream().readAllBytes(), UTF_8);
            if (kvctl.onExit().join().exitValue() != 0) throw failure(output);
        } catch (IOException cannotRun) {
            throw new UncheckedIOException(cannotRun);
        }
    }

    /** Issues the certificates with the {@code kvctl} in this JVM. */
    void issue(EmbeddedRuntime jvm, List<String> ids) {
        jvm.kvctl(command(directory.path().toString(), ids));
    }

    static IllegalStateException failure(String output) {
        return new IllegalStateException("No certificates; TLS needs Quorate 0.3.0:\n" + output);
    }

    /** The certificate directory of a member or of the user. */
    Path of(String name) {
        return directory.path().resolve(name);
    }

    @Override
    public void close() {
        directory.close();
    }
}
