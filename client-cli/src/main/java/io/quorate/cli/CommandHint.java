package io.quorate.cli;

import static java.util.Map.entry;

import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Suggests the intended command when the user types one that does not exist. */
final class CommandHint {

    /** Maps commands of etcdctl, redis-cli and consul to kvctl's equivalents. */
    private static final Map<String, String> OF_OTHER_TOOLS =
            Map.ofEntries(
                    entry("set", "put"),
                    entry("setex", "put --ttl"),
                    entry("setnx", "put --if-absent"),
                    entry("getset", "put --prev"),
                    entry("mset", "put --file"),
                    entry("mget", "get"),
                    entry("incrby", "incr"),
                    entry("decr", "incr KEY -1"),
                    entry("multi", "txn"),
                    entry("del", "delete"),
                    entry("rm", "delete"),
                    entry("list", "ls"),
                    entry("keys", "range --keys-only"),
                    entry("scan", "range"),
                    entry("dbsize", "range --count"),
                    entry("subscribe", "watch"),
                    entry("monitor", "watch"),
                    entry("ttl", "lease ttl"),
                    entry("endpoint", "status"),
                    entry("info", "status"),
                    entry("ping", "health"),
                    entry("members", "member list"),
                    entry("move-leader", "transfer-leader"),
                    entry("compaction", "compact"),
                    entry("grant-permission", "grant"),
                    entry("revoke-permission", "revoke"),
                    entry("save", "snapshot save"));

    /**
     * Maps backup commands that users may guess, but that do not exist, to the real commands. Each
     * key is a full command line, such as "kvctl snapshot restore".
     */
    private static final Map<String, String> OF_BACKUPS =
            Map.ofEntries(
                    entry("kvctl restore", "backup restore"),
                    entry("kvctl fetch", "backup fetch"),
                    entry("kvctl snapshot restore", "backup restore"),
                    entry("kvctl snapshot load", "backup restore"),
                    entry("kvctl snapshot verify", "backup verify"),
                    entry("kvctl snapshot check", "backup verify"),
                    entry("kvctl snapshot list", "backup list"),
                    entry("kvctl snapshot fetch", "backup fetch"),
                    entry("kvctl backup create", "backup save"),
                    entry("kvctl backup load", "backup restore"),
                    entry("kvctl backup recover", "backup restore"),
                    entry("kvctl backup import", "backup restore"),
                    entry("kvctl backup check", "backup verify"),
                    entry("kvctl backup validate", "backup verify"),
                    entry("kvctl backup test", "backup verify"),
                    entry("kvctl backup status", "backup verify"),
                    entry("kvctl verify backup", "backup verify"));

    /**
     * Commands that remove or move something. They are risky, so kvctl never suggests one of them
     * as the correction of a typo.
     */
    private static final Set<String> NEVER_GUESSED =
            Set.of(
                    "delete",
                    "compact",
                    "transfer-leader",
                    "remove",
                    "replace",
                    "revoke",
                    "import",
                    "disable",
                    "revoke-role",
                    "delete-key",
                    "revoke-cert");

    private CommandHint() {}

    /** Suggests the real command for a nonexistent one such as {@code kvctl snapshot restore}. */
    static Optional<String> ofGuess(String guess) {
        return Optional.ofNullable(OF_BACKUPS.get(guess)).map(command -> "kvctl " + command);
    }

    /** Suggests one of the valid {@code commands} for the unknown command {@code typed}. */
    static Optional<String> of(String typed, Collection<String> commands) {
        String equivalent = OF_OTHER_TOOLS.getOrDefault(typed, "");
        if (commands.contains(equivalent.split(" ", 2)[0])) return Optional.of(equivalent);
        int close = typed.length() < 6 ? 1 : 2;
        return commands.stream()
                .filter(command -> !NEVER_GUESSED.contains(command))
                .filter(command -> distance(typed, command) <= close)
                .min(Comparator.comparingInt(command -> distance(typed, command)));
    }

    /** The edit distance: how many letters to insert, drop, replace or swap with the next one. */
    private static int distance(String a, String b) {
        int[][] edits = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    edits[i][j] = i + j;
                    continue;
                }
                int replaced = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                edits[i][j] = Math.min(replaced, 1 + Math.min(edits[i - 1][j], edits[i][j - 1]));
                boolean isSwap =
                        i > 1
                                && j > 1
                                && a.charAt(i - 1) == b.charAt(j - 2)
                                && a.charAt(i - 2) == b.charAt(j - 1);
                if (isSwap) edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
            }
        }
        return edits[a.length()][b.length()];
    }
}
