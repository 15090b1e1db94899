package io.quorate.deploy.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import io.quorate.deploy.harness.Distribution;
import io.quorate.testkit.process.Orphans;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A client in a process of its own. It does not outlive this JVM, and shares its standard error.
 */
final class Program {

    private final Process process;

    private Program(List<String> command, String words) throws IOException {
        var all = new ArrayList<>(command);
        all.addAll(List.of(words.split(" ")));
        process = new ProcessBuilder(all).redirectError(Redirect.INHERIT).start();
        Orphans.watch(process);
    }

    /** Starts a distribution's {@code kvctl}. */
    static Program kvctl(Path home, String endpoints, String words) throws IOException {
        return new Program(
                List.of(Distribution.program(home, "kvctl").toString(), "--endpoints", endpoints),
                words);
    }

    /** Starts a hidden command of {@link Bench} in a new JVM, with the options of this one. */
    static Program bench(String words) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(System.getProperty("java.home") + "/bin/java");
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        return bench(command, words);
    }

    /** The same in the JVM of this command. */
    static Program bench(List<String> java, String words) throws IOException {
        return new Program(java, Bench.class.getName() + " " + words);
    }

    Process process() {
        return process;
    }

    /** Writes a line to its input. */
    void send(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    /** Waits for a line of its output. */
    String readLine() throws IOException {
        String line = process.inputReader(UTF_8).readLine();
        Scenario.check(line != null, "a client has ended");
        return line;
    }

    /** Closes its input, waits until it has ended well, and returns its output. */
    String await() throws IOException, InterruptedException {
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        int code = process.waitFor();
        Scenario.check(code == 0, "a client ended with exit code " + code + "\n" + output);
        return output;
    }

    /** The same for a program that prints one JSON object. */
    JsonObject awaitJson() throws IOException, InterruptedException {
        return JsonParser.parseString(await()).getAsJsonObject();
    }
}
