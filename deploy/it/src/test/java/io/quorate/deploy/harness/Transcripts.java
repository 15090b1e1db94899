package io.quorate.deploy.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;

/** Runs the commands in the console blocks of a page, and compares what they print. */
public final class Transcripts {

    private static final Pattern SCRIPT = Pattern.compile("(?s)```sh (\\S+)\n(.*?)```");
    private static final Pattern COMMAND = Pattern.compile("(?m)^\\$ (.*)\n((?:[^$`].*\n)*)");

    private Transcripts() {}

    /**
     * First saves each block {@code sh NAME} as a file. Returns how many commands it ran.
     *
     * @param varying a regular expression for what differs from run to run
     */
    public static int check(String page, Path directory, String endpoints, String varying)
            throws IOException {
        return check(page, directory, Map.of("KVCTL_ENDPOINTS", endpoints), varying);
    }

    /** The same with any variables in the commands' environment. */
    public static int check(
            String page, Path directory, Map<String, String> variables, String varying)
            throws IOException {
        for (var script : SCRIPT.matcher(page).results().toList()) {
            Files.writeString(directory.resolve(script.group(1)), script.group(2));
        }
        var shell = new ProcessBuilder().directory(directory.toFile()).redirectErrorStream(true);
        shell.environment()
                .put("PATH", Distribution.home().resolve("bin") + ":" + System.getenv("PATH"));
        shell.environment().putAll(variables);
        shell.environment().putAll(LongTimeoutClient.KVCTL_VARIABLES);
        var commands = COMMAND.matcher(page).results().toList();
        for (var command : commands) {
            Process process = shell.command("sh", "-c", command.group(1)).start();
            process.getOutputStream().close();
            String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertEquals(
                    command.group(2).replaceAll(varying, "*"),
                    printed.replaceAll(varying, "*"),
                    command.group(1));
            assertEquals(0, process.onExit().join().exitValue(), command.group(1));
        }
        return commands.size();
    }
}
