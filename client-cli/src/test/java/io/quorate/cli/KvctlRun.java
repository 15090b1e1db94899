package io.quorate.cli;

import io.quorate.cli.base.Clients;
import io.quorate.cli.base.Interruption;
import io.quorate.cli.output.Streams;
import io.quorate.fake.FakeMember;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** One run of kvctl in this process: its exit code and what it wrote. */
public record KvctlRun(int code, byte[] outBytes, String err) {

    public static KvctlRun kvctl(String... args) {
        return with(Map.of(), new byte[0], args);
    }

    /** With time enough for a busy machine. */
    public static KvctlRun at(FakeMember member, String... args) {
        return with(
                Map.of("KVCTL_ENDPOINTS", member.address(), "KVCTL_TIMEOUT", "60s"),
                new byte[0],
                args);
    }

    public static KvctlRun with(Map<String, String> environment, byte[] in, String... args) {
        return until(new Interruption(), environment, in, args);
    }

    static KvctlRun until(
            Interruption end, Map<String, String> environment, byte[] in, String... args) {
        return until(end, environment, new ByteArrayInputStream(in), args);
    }

    public static KvctlRun until(
            Interruption end, Map<String, String> environment, InputStream in, String... args) {
        var out = new ByteArrayOutputStream();
        var err = new StringWriter();
        Streams streams = streams(environment, in, out, err, false);
        int code = Kvctl.run(args, streams, end, Clients.perCommand());
        return new KvctlRun(code, out.toByteArray(), err.toString());
    }

    public static KvctlRun onTerminal(Map<String, String> environment, String... args) {
        var out = new ByteArrayOutputStream();
        var err = new StringWriter();
        int code =
                Kvctl.run(
                        args, streams(environment, InputStream.nullInputStream(), out, err, true));
        return new KvctlRun(code, out.toByteArray(), err.toString());
    }

    public static KvctlRun into(OutputStream out, String... args) {
        var err = new StringWriter();
        int code =
                Kvctl.run(args, streams(Map.of(), InputStream.nullInputStream(), out, err, false));
        return new KvctlRun(code, new byte[0], err.toString());
    }

    /** Streams that nobody reads. */
    public static Streams streams() {
        return streams(
                Map.of(),
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                new StringWriter(),
                false);
    }

    private static Streams streams(
            Map<String, String> environment,
            InputStream in,
            OutputStream out,
            StringWriter err,
            boolean terminal) {
        return new Streams(
                in, out, new PrintWriter(err), terminal, terminal, terminal, environment);
    }

    public String out() {
        return new String(outBytes, StandardCharsets.UTF_8);
    }
}
