package io.quorate.verify.cycle;

import io.quorate.verify.Operation;
import io.quorate.verify.cycle.Dependency.Kind;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

final class Graph {

    private final List<Transaction> transactions;
    private final Versions versions;
    private final List<List<Dependency>> from = new ArrayList<>();

    Graph(List<Transaction> transactions, Versions versions) {
        this.transactions = transactions;
        this.versions = versions;
        for (int i = 0; i < transactions.size(); i++) from.add(new ArrayList<>());
        versions.orders().forEach(this::addWrites);
        for (int i = 0; i < transactions.size(); i++) {
            for (var read : transactions.get(i).readsOfOthers())
                addRead(i, read.key(), read.elements());
        }
        addRealTime();
    }

    int size() {
        return from.size();
    }

    /** The edges of these kinds from a transaction to those that must come after it. */
    List<Dependency> from(int number, Set<Kind> kinds) {
        return from.get(number).stream().filter(each -> kinds.contains(each.kind())).toList();
    }

    /**
     * Adds an edge, unless either transaction failed. Reading a failed transaction's write is an
     * anomaly that needs no cycle, and {@link Versions} reports it.
     */
    private void add(int one, int other, Kind kind, String why) {
        if (one < 0 || other < 0 || one == other) return;
        if (operation(one).isFail() || operation(other).isFail()) return;
        from.get(one).add(new Dependency(one, other, kind, why));
    }

    private void addWrites(String key, List<String> order) {
        for (int i = 1; i < order.size(); i++) {
            String before = order.get(i - 1);
            String after = order.get(i);
            String why = "appended " + before + " to " + key + ", right before " + after;
            int first = versions.writerNumber(key, before);
            add(first, versions.writerNumber(key, after), Kind.WRITE_WRITE, why);
        }
    }

    private void addRead(int reader, String key, List<String> elements) {
        List<String> order = versions.orders().getOrDefault(key, List.of());
        int seen = elements.size();
        if (seen > 0) {
            String why = "appended " + elements.getLast() + " to " + key + ", where it was read";
            add(versions.writerNumber(key, elements.getLast()), reader, Kind.WRITE_READ, why);
        }
        if (seen < order.size() && order.subList(0, seen).equals(elements)) {
            String why = "read " + key + " and did not see " + order.get(seen);
            add(reader, versions.writerNumber(key, order.get(seen)), Kind.READ_WRITE, why);
        }
    }

    /** Links each transaction to those that began after it ended, omitting transitive edges. */
    private void addRealTime() {
        List<Integer> byEnd = new ArrayList<>();
        for (int i = 0; i < size(); i++) if (operation(i).isOk()) byEnd.add(i);
        byEnd.sort(Comparator.comparingLong(i -> operation(i).completed()));
        List<Integer> frontier = new ArrayList<>();
        int next = 0;
        for (int i = 0; i < size(); i++) {
            while (next < byEnd.size() && operation(byEnd.get(next)).precedes(operation(i))) {
                int completed = byEnd.get(next++);
                frontier.removeIf(earlier -> operation(earlier).precedes(operation(completed)));
                frontier.add(completed);
            }
            for (int earlier : frontier) {
                add(earlier, i, Kind.REAL_TIME, "was answered before the next began");
            }
        }
    }

    Operation operation(int number) {
        return transactions.get(number).operation();
    }
}
