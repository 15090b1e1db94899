package io.quorate.cli.doctor;

import java.util.List;
import java.util.stream.Collectors;

/** Phrases that several findings share. */
final class Words {

    /**
     * The most keyspace names to list in one sentence, to keep it readable. The JSON output has all
     * names.
     */
    private static final int NAMES_MAX = 8;

    private Words() {}

    static String keyspaces(List<String> names) {
        String shown =
                names.stream()
                        .limit(NAMES_MAX)
                        .map(name -> "'" + name + "'")
                        .collect(Collectors.joining(", "));
        return names.size() > NAMES_MAX
                ? shown + " and " + (names.size() - NAMES_MAX) + " more keyspaces"
                : shown;
    }

    static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** A node's state, as words that can follow its name and a colon. */
    static String state(Node node) {
        return switch (node.state()) {
            case UP ->
                    node.facts().getFrozen()
                            ? "up, and frozen by an unfinished recovery or promotion"
                            : node.facts().getGroups(0).getLastIndex() == 0
                                    ? "up, without any data"
                                    : "up";
            case OLDER_RELEASE -> "up, with the release " + node.facts().getStatus().getVersion();
            case UNREACHABLE -> "running, but out of reach";
            case SILENT -> "no answer";
            case GONE -> "gone, as you say";
            case WIPED -> "without its data directory";
            case DAMAGED -> "too damaged to start";
            case REMOVED -> "removed, and still running";
        };
    }
}
