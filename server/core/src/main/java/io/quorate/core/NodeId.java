package io.quorate.core;

import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The name of a member, unique in its cluster and never used again after the member is removed. It
 * has 1 to 64 characters of {@code a-z A-Z 0-9 . _ -}.
 *
 * <p>The members of a placed group are replicas. A replica that joins later has its node's name and
 * a number, as in {@code n6#7}. So a group can return to a node, and never meets a member that has
 * forgotten its votes.
 */
public record NodeId(String name) implements Comparable<NodeId> {

    /** The longest name, in characters: it appears in every log line and metric label. */
    public static final int CHARACTERS_MAX = 64;

    private static final char NUMBER_SIGN = '#';
    private static final int NUMBER_DIGITS_MAX = 9;

    public NodeId {
        if (!isValidInGroup(name)) {
            String rule = "a node id is 1 to " + CHARACTERS_MAX + " of a-z A-Z 0-9 . _ -";
            throw new IllegalArgumentException(rule + ": '" + name + "'");
        }
    }

    /** Whether a text is the id of a node or of a numbered replica. */
    public static boolean isValidInGroup(String name) {
        int sign = name.indexOf(NUMBER_SIGN);
        if (sign < 0) return isValid(name);
        String number = name.substring(sign + 1);
        for (int i = 0; i < number.length(); i++) {
            if (number.charAt(i) < '0' || number.charAt(i) > '9') return false;
        }
        return isValid(name.substring(0, sign))
                && !number.isEmpty()
                && number.length() <= NUMBER_DIGITS_MAX
                && number.charAt(0) != '0';
    }

    /** Whether a text is the id of a node. */
    public static boolean isValid(String name) {
        if (name.isEmpty() || name.length() > CHARACTERS_MAX) return false;
        for (int i = 0; i < name.length(); i++) {
            if (!isAllowed(name.charAt(i))) return false;
        }
        return true;
    }

    private static boolean isAllowed(int c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || "._-".indexOf(c) >= 0;
    }

    /** The node that holds this replica. The id of a node gives itself. */
    public NodeId node() {
        int sign = name.indexOf(NUMBER_SIGN);
        return sign < 0 ? this : new NodeId(name.substring(0, sign));
    }

    /** This replica's number; 0 if it has its node's id. */
    public int replicaNumber() {
        int sign = name.indexOf(NUMBER_SIGN);
        return sign < 0 ? 0 : Integer.parseInt(name, sign + 1, name.length(), 10);
    }

    /** The id of this node's replica with a number. The number 0 gives the node's id. */
    public NodeId replica(int number) {
        return number == 0 ? this : new NodeId(name + NUMBER_SIGN + number);
    }

    /** The nodes that hold these replicas. */
    public static SortedSet<NodeId> nodesOf(Collection<NodeId> replicas) {
        var nodes = new TreeSet<NodeId>();
        for (NodeId replica : replicas) nodes.add(replica.node());
        return nodes;
    }

    @Override
    public int compareTo(NodeId other) {
        return this == other ? 0 : name.compareTo(other.name);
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
