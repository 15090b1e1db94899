package io.quorate.replica.watch;

import io.quorate.core.Alarm;

import java.util.Comparator;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Decides when watches get a progress notification. Every message to a watch postpones its
 * notification. To keep busy watches cheap, a message does not reschedule the watch's timer.
 * Instead, when the timer fires, this class checks whether the notification is really due.
 */
final class ProgressNotifier {

    private record Check(long atNanos, Watcher watcher) {}

    private final TreeSet<Check> checks =
            new TreeSet<>(
                    Comparator.comparingLong(Check::atNanos)
                            .thenComparingLong(check -> check.watcher().id));

    void add(Watcher watcher, long nowNanos) {
        watcher.progressDueNanos = nowNanos + watcher.progressNanos;
        checkWhenDue(watcher);
    }

    void remove(Watcher watcher) {
        checks.remove(new Check(watcher.progressCheckNanos, watcher));
    }

    int size() {
        return checks.size();
    }

    private void checkWhenDue(Watcher watcher) {
        watcher.progressCheckNanos = watcher.progressDueNanos;
        checks.add(new Check(watcher.progressCheckNanos, watcher));
    }

    void arm(Alarm alarm) {
        if (!checks.isEmpty()) alarm.at(checks.first().atNanos());
    }

    /** Finds the watches that have had no message for their whole progress interval. */
    void due(long nowNanos, Consumer<Watcher> owed) {
        while (!checks.isEmpty() && checks.first().atNanos() <= nowNanos) {
            Watcher watcher = checks.pollFirst().watcher();
            if (watcher.progressDueNanos <= nowNanos) {
                owed.accept(watcher);
                watcher.progressDueNanos = nowNanos + watcher.progressNanos;
            }
            checkWhenDue(watcher);
        }
    }
}
