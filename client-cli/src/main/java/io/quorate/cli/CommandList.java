package io.quorate.cli;

import picocli.CommandLine.Help;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Lists the commands in {@code kvctl --help} under headings. */
final class CommandList {

    private record Section(String heading, List<String> commands) {}

    private static final List<Section> SECTIONS =
            List.of(
                    section("Keys", "put", "get", "delete", "range", "watch", "txn", "session"),
                    section(
                            "Counters, sets and siblings",
                            "incr",
                            "sadd",
                            "srem",
                            "smembers",
                            "resolve"),
                    section("Leases and locks", "lease", "lock", "elect"),
                    section("Keyspaces", "keyspace", "group", "transactions", "compact"),
                    section(
                            "Cluster",
                            "status",
                            "health",
                            "top",
                            "member",
                            "transfer-leader",
                            "standby",
                            "digest"),
                    section("Backups and moving data", "snapshot", "export", "import", "rewind"),
                    section("Security", "auth", "user", "role", "cert"),
                    section(
                            "Tools",
                            "shell",
                            "playground",
                            "bench",
                            "verify",
                            "completion",
                            "version"));

    private CommandList() {}

    private static Section section(String heading, String... commands) {
        return new Section(heading, List.of(commands));
    }

    /** Renders the list of commands for the help. Skips those not registered with picocli. */
    static String render(Help help) {
        var text = new StringBuilder();
        for (Section section : SECTIONS) {
            Map<String, Help> commands = new LinkedHashMap<>();
            for (String name : section.commands()) {
                Help command = help.subcommands().get(name);
                if (command != null) commands.put(name, command);
            }
            if (commands.isEmpty()) continue;
            text.append(help.createHeading("%n%s:%n", section.heading()));
            text.append(help.commandList(commands));
        }
        return text.toString();
    }
}
