package io.quorate.core;

import java.util.Collection;
import java.util.stream.Collectors;

/**
 * The name of a member, unique in its cluster and never used again after the member is removed. It
 * has 1 to 64 characters of {@code a-z A-Z 0-9 . _ -}.
 */
public record NodeId(String name) implements Comparable<NodeId> {

    /** The longest name, in characters: it appears in every log line and metric label. */
    public static final int CHARACTERS_MAX = 64;

    public NodeId {
        if (!isValid(name)) {
            String rule = "a node id is 1 to " + CHARACTERS_MAX + " of a-z A-Z 0-9 . _ -";
            throw new IllegalArgumentException(rule + ": '" + name + "'");
        }
    }

    public static boolean isValid(String name) {
        if (name.isEmpty() || name.length() > CHARACTERS_MAX) return false;
        return name.chars().allMatch(NodeId::isAllowed);
    }

    private static boolean isAllowed(int c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || "._-".indexOf(c) >= 0;
    }

    @Override
    public int compareTo(NodeId other) {
        return name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return name;
    }

    /** Joins ids with commas, for use in a message. */
    public static String join(Collection<NodeId> nodes) {
        return nodes.stream().map(NodeId::name).collect(Collectors.joining(", "));
    }
}
