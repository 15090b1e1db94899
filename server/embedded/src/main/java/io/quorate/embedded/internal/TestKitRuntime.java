package io.quorate.embedded.internal;

import io.quorate.cli.Kvctl;
import io.quorate.cli.output.Streams;
import io.quorate.testkit.process.EmbeddedRuntime;
import io.quorate.testkit.process.NodeRunner;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Lets the test kit run nodes and {@code kvctl} in this JVM. Loaded by ServiceLoader. */
public final class TestKitRuntime implements EmbeddedRuntime {

    @Override
    public NodeRunner node(String id, String httpAddress, Path log) {
        return new EmbeddedRunner(id, httpAddress, log);
    }

    @Override
    public void kvctl(List<String> arguments) {
        var errors = new StringWriter();
        var streams =
                new Streams(
                        InputStream.nullInputStream(),
                        OutputStream.nullOutputStream(),
                        new PrintWriter(errors),
                        false,
                        false,
                        false,
                        Map.of());
        if (Kvctl.run(arguments.toArray(String[]::new), streams) != 0)
            throw new IllegalStateException(errors.toString());
    }
}
