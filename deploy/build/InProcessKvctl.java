import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.Kvctl;
import io.quorate.cli.output.Streams;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;

/** Runs kvctl in this JVM. Until its class archive exists, a start of its own takes seconds. */
final class InProcessKvctl {

    private InProcessKvctl() {}

    /** Returns the output of a command, which must succeed. */
    static String run(List<String> arguments) throws IOException {
        var in = InputStream.nullInputStream();
        var out = new ByteArrayOutputStream();
        var err = new StringWriter();
        var streams = new Streams(in, out, new PrintWriter(err), false, false, false, Map.of());
        int code = Kvctl.run(arguments.toArray(String[]::new), streams);
        if (code != 0) throw new IOException(arguments + " ended with " + code + ":\n" + err);
        return out.toString(UTF_8);
    }
}
