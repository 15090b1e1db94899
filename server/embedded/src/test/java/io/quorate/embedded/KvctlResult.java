package io.quorate.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.cli.Kvctl;
import io.quorate.cli.output.Streams;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;

/**
 * How a run of kvctl in this JVM ended. Standard input and output have one character for each byte,
 * so that they can hold any bytes.
 */
record KvctlResult(int code, String out, String err) {

    /** Runs kvctl, with time enough for a busy machine. */
    static KvctlResult of(String endpoints, String input, String... arguments) {
        var in = new ByteArrayInputStream(input.getBytes(ISO_8859_1));
        var out = new ByteArrayOutputStream();
        var err = new StringWriter();
        var variables = Map.of("KVCTL_ENDPOINTS", endpoints, "KVCTL_TIMEOUT", "60s");
        var streams = new Streams(in, out, new PrintWriter(err), false, false, false, variables);
        int code = Kvctl.run(arguments, streams);
        return new KvctlResult(code, out.toString(ISO_8859_1), err.toString());
    }
}
