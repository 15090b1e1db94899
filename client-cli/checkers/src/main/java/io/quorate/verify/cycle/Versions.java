package io.quorate.verify.cycle;

import io.quorate.verify.Anomaly;
import io.quorate.verify.Operation;
import io.quorate.verify.cycle.Transaction.Step;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the order of each list's versions and the transactions that made them. Also reports the
 * anomalies that can be found without a cycle.
 */
final class Versions {

    private record Element(String key, String name) {}

    private final List<Transaction> transactions;
    private final Map<Element, Integer> writers = new HashMap<>();
    private final Map<String, List<String>> orders = new TreeMap<>();
    private final Map<String, Operation> longestReads = new TreeMap<>();
    private final List<Anomaly> anomalies = new ArrayList<>();

    Versions(List<Transaction> transactions) {
        this.transactions = transactions;
        for (int i = 0; i < transactions.size(); i++) recordWrites(i);
        for (Transaction reader : transactions) {
            for (Step.Reads read : reader.reads()) order(reader.operation(), read);
        }
        for (Transaction transaction : transactions) {
            Operation reader = transaction.operation();
            for (Step.Reads read : transaction.reads()) {
                checkOrder(reader, read.key(), read.elements());
                checkWriters(reader, read.key(), read.elements());
            }
            checkInternal(transaction);
            for (Step.Reads read : transaction.readsOfOthers())
                checkIntermediate(reader, read.key(), read.elements());
        }
        lostUpdates();
        lostAppends();
    }

    private void recordWrites(int number) {
        for (Step step : transactions.get(number).steps()) {
            if (!(step instanceof Step.Appends(String key, String name))) continue;
            if (writers.put(new Element(key, name), number) != null) {
                throw new IllegalArgumentException(name + " is appended to " + key + " twice");
            }
        }
    }

    private void order(Operation reader, Step.Reads read) {
        if (read.elements().size() > orders.getOrDefault(read.key(), List.of()).size()) {
            orders.put(read.key(), read.elements());
            longestReads.put(read.key(), reader);
        }
    }

    private void add(String name, String why, Operation... operations) {
        anomalies.add(new Anomaly(name, why, List.of(operations)));
    }

    private void checkOrder(Operation reader, String key, List<String> elements) {
        if (new HashSet<>(elements).size() < elements.size()) {
            add("duplicate elements", "list " + key + " shows an element more than once", reader);
        }
        List<String> order = orders.getOrDefault(key, List.of());
        if (!order.subList(0, elements.size()).equals(elements)) {
            String why = "neither of two reads of list " + key + " is a prefix of the other";
            add("incompatible orders", why, reader, longestReads.get(key));
        }
    }

    private void checkWriters(Operation reader, String key, List<String> elements) {
        for (String name : elements) {
            Optional<Transaction> writer = writer(key, name);
            if (writer.isEmpty()) {
                add("thin air", "nobody appended " + name + " to " + key, reader);
            } else if (writer.get().operation().isFail()) {
                String why = name + " of list " + key + " was appended by what failed";
                add("G1a: aborted read", why, writer.get().operation(), reader);
            }
        }
    }

    private void checkIntermediate(Operation reader, String key, List<String> elements) {
        if (elements.isEmpty()) return;
        Optional<Transaction> writer = writer(key, elements.getLast());
        if (writer.isEmpty() || writer.get().operation().equals(reader)) return;
        String last = writer.get().appends().get(key).getLast();
        if (last.equals(elements.getLast())) return;
        String why = "list " + key + " ends in " + elements.getLast() + ", but its writer went on";
        add("G1b: intermediate read", why, writer.get().operation(), reader);
    }

    /** Checks that each read of a list agrees with the transaction's earlier reads and appends. */
    private void checkInternal(Transaction transaction) {
        Map<String, List<String>> expected = new HashMap<>();
        Map<String, List<String>> ownSoFar = new HashMap<>();
        for (Step step : transaction.steps()) {
            switch (step) {
                case Step.Appends(String key, String name) -> {
                    ownSoFar.computeIfAbsent(key, none -> new ArrayList<>()).add(name);
                    if (expected.containsKey(key)) expected.get(key).add(name);
                }
                case Step.Reads(String key, List<String> elements) -> {
                    List<String> own = ownSoFar.getOrDefault(key, List.of());
                    boolean isRight =
                            expected.containsKey(key)
                                    ? expected.get(key).equals(elements)
                                    : isOthersAndThen(transaction, key, elements, own);
                    if (!isRight) {
                        String why = "a read of list " + key + " contradicts the steps before it";
                        add("internal", why, transaction.operation());
                    }
                    expected.put(key, new ArrayList<>(elements));
                }
            }
        }
    }

    /**
     * Checks a transaction's first read of a list. The list must end with exactly the elements that
     * this transaction has appended so far. All earlier elements must come from other transactions.
     */
    private static boolean isOthersAndThen(
            Transaction transaction, String key, List<String> elements, List<String> own) {
        int before = elements.size() - own.size();
        if (before < 0 || !elements.subList(before, elements.size()).equals(own)) return false;
        List<String> later = transaction.appends().getOrDefault(key, List.of());
        return elements.subList(0, before).stream().noneMatch(later::contains);
    }

    /** Reports lost updates: two transactions read the same version and both appended to it. */
    private void lostUpdates() {
        Map<Element, Operation> updated = new HashMap<>();
        for (Transaction transaction : transactions) {
            Operation operation = transaction.operation();
            if (!operation.isOk()) continue;
            Map<String, List<String>> appends = transaction.appends();
            for (Step.Reads read : transaction.readsOfOthers()) {
                if (!appends.containsKey(read.key())) continue;
                String last = read.elements().isEmpty() ? "" : read.elements().getLast();
                var version = new Element(read.key(), last);
                Operation other = updated.putIfAbsent(version, operation);
                if (other == null) continue;
                String why = "both read the same version of list " + read.key();
                add("lost update", why + ", and both appended to it", other, operation);
            }
        }
    }

    /** Reports the first read that began after an append completed, and does not show it. */
    private void lostAppends() {
        List<Transaction> byEnd =
                transactions.stream()
                        .filter(transaction -> transaction.operation().isOk())
                        .sorted(Comparator.comparingLong(each -> each.operation().completed()))
                        .toList();
        Map<String, Map<String, Operation>> due = new HashMap<>();
        int next = 0;
        for (Transaction reader : transactions) {
            Operation operation = reader.operation();
            while (next < byEnd.size() && byEnd.get(next).operation().precedes(operation)) {
                Transaction writer = byEnd.get(next++);
                for (Step step : writer.steps()) {
                    if (!(step instanceof Step.Appends(String key, String name))) continue;
                    due.computeIfAbsent(key, _ -> new TreeMap<>()).put(name, writer.operation());
                }
            }
            for (Step.Reads read : reader.readsOfOthers()) {
                // An acknowledged append must appear in the first read that began after it. Later
                // reads are covered by the checks that compare reads with each other.
                Map<String, Operation> missing = due.remove(read.key());
                if (missing == null) continue;
                read.elements().forEach(missing::remove);
                String why = " was appended to " + read.key() + " before this read began";
                missing.forEach(
                        (name, writer) -> add("lost append", name + why, writer, operation));
            }
        }
    }

    /** For each list, the order of its elements: the longest value that any read returned. */
    Map<String, List<String>> orders() {
        return orders;
    }

    /** The number of the transaction that appended an element; -1 if there is none. */
    int writerNumber(String key, String name) {
        return writers.getOrDefault(new Element(key, name), -1);
    }

    private Optional<Transaction> writer(String key, String name) {
        int number = writerNumber(key, name);
        return number < 0 ? Optional.empty() : Optional.of(transactions.get(number));
    }

    /** The anomalies that were found without searching for a cycle. */
    List<Anomaly> anomalies() {
        return anomalies;
    }
}
