package io.quorate.simulation.workload;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Command;
import io.quorate.core.engine.GroupId;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What groups owe each other. Each group has accounts for each other group, and the accounts of two
 * groups for each other have a constant sum. So the end of a group leaves the other sums right.
 */
final class TxnAccounts {

    static final String FOLDER = "a";

    /** The sums that a torn backup has left, by pair of groups. All others are 0. */
    private final Map<List<GroupId>, Long> restored = new HashMap<>();

    /** Begins with the accounts of a restored cluster. Returns whether all sums are 0. */
    boolean restore(List<TxnKeyspace> all) {
        Map<GroupId, Map<Bytes, Bytes>> found = new TreeMap<>();
        all.forEach(its -> found.put(its.group().id(), its.now(FOLDER + "/")));
        // A torn backup may be older than the keyspace in group 1.
        found.putIfAbsent(GroupId.FIRST, Map.of());
        restored.putAll(sums(found));
        return restored.values().stream().allMatch(sum -> sum == 0);
    }

    private static String folderFor(GroupId other) {
        return FOLDER + "/" + other.value() + "/";
    }

    /** Adds a transfer between two groups to their parts. */
    static void transfer(
            TxnKeyspace from,
            TxnKeyspace to,
            int account,
            long amount,
            Map<TxnKeyspace, Command.Txn> parts) {
        add(from, folderFor(to.group().id()) + account, -amount, parts.get(from));
        add(to, folderFor(from.group().id()) + account, amount, parts.get(to));
    }

    private static void add(TxnKeyspace keyspace, String key, long amount, Command.Txn part) {
        part.compares().add(keyspace.unchanged(key));
        part.success()
                .add(
                        keyspace.put(
                                key,
                                Long.toString(
                                        keyspace.value(key).map(Long::parseLong).orElse(0L)
                                                + amount)));
    }

    /** A transaction has read all accounts of some groups. */
    void requireSums(Map<GroupId, Map<Bytes, Bytes>> found) {
        sums(found)
                .forEach((pair, sum) ->
                        InvariantViolation.require(
                                sum == restored.getOrDefault(pair, 0L).longValue(),
                                "the accounts of %s have the sum %d: %s",
                                pair,
                                sum,
                                found));
    }

    private static Map<List<GroupId>, Long> sums(Map<GroupId, Map<Bytes, Bytes>> found) {
        Map<List<GroupId>, Long> sums = new LinkedHashMap<>();
        for (GroupId one : found.keySet()) {
            for (GroupId other : found.keySet()) {
                if (one.compareTo(other) < 0)
                    sums.put(
                            List.of(one, other),
                            sum(found.get(one), other) + sum(found.get(other), one));
            }
        }
        return sums;
    }

    private static long sum(Map<Bytes, Bytes> accounts, GroupId other) {
        return accounts.entrySet().stream()
                .filter(its -> its.getKey().startsWith(Bytes.utf8(folderFor(other))))
                .mapToLong(its -> Long.parseLong(TxnKeyspace.text(its.getValue())))
                .sum();
    }
}
