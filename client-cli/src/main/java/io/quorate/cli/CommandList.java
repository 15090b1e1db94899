package io.quorate.cli;

import picocli.CommandLine.Help;

import java.util.LinkedHashMap;
import java.util.Map;

/** Lists the commands in {@code kvctl --help} under headings. */
final class CommandList {

    private final Help help;
    private final StringBuilder text = new StringBuilder();

    private CommandList(Help help) {
        this.help = help;
    }

    /** Renders the list of commands for the help. Skips commands not registered with picocli. */
    static String render(Help help) {
        var list = new CommandList(help);
        list.add("Keys", "put", "get", "delete", "range", "ls", "watch", "txn", "session");
        list.add("Counters, sets and siblings", "incr", "sadd", "srem", "smembers", "resolve");
        list.add("Leases and locks", "lease", "lock", "elect");
        list.add("Keyspaces", "keyspace", "group", "transactions", "compact");
        list.add(
                "Cluster",
                "status",
                "health",
                "doctor",
                "top",
                "member",
                "transfer-leader",
                "placement",
                "standby",
                "digest");
        list.add("Backups and moving data", "backup", "snapshot", "export", "import", "rewind");
        list.add("Security", "auth", "user", "role", "cert");
        list.add("Tools", "shell", "playground", "bench", "verify", "completion", "version");
        return list.text.toString();
    }

    private void add(String heading, String... names) {
        Map<String, Help> commands = new LinkedHashMap<>();
        for (String name : names) {
            Help command = help.subcommands().get(name);
            if (command != null) commands.put(name, command);
        }
        if (commands.isEmpty()) return;
        text.append(help.createHeading("%n%s:%n", heading)).append(help.commandList(commands));
    }
}
