package io.quorate.verify.watch;

import io.quorate.verify.Anomaly;
import io.quorate.verify.Verdict;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Compares what watchers received with all changes that were made. For each watcher it checks that
 * the events are
 *
 * <ul>
 *   <li>ordered: revisions and progress notifications ascend, and the events of a revision are in
 *       the order of its operations;
 *   <li>unique: no revision comes twice;
 *   <li>atomic: a revision comes whole;
 *   <li>complete: every requested change came, from the start to the last revision or progress
 *       notification;
 *   <li>resumable: all this holds across the watcher's streams, and no event is older than the
 *       requested start revision;
 *   <li>correct: each event really happened, was requested, and has the previous value if the
 *       watcher asked for it.
 * </ul>
 *
 * The time is proportional to changes times watchers.
 */
public final class WatchCheck {

    private final List<Change> changes;
    private final List<Optional<String>> previous = new ArrayList<>();
    private final List<Anomaly> anomalies = new ArrayList<>();
    private long checked;

    private WatchCheck(List<Change> changes) {
        this.changes = changes;
        Map<String, String> live = new HashMap<>();
        for (Change change : changes) {
            previous.add(Optional.ofNullable(live.remove(change.key())));
            change.value().ifPresent(value -> live.put(change.key(), value));
        }
    }

    /** Checks what each watcher received against all changes that were made, given in order. */
    public static Verdict check(List<Change> changes, List<Watched> watchers) {
        var check = new WatchCheck(changes);
        for (Watched watched : watchers) check.new OfOne(watched).run();
        return Verdict.of(check.checked, check.anomalies);
    }

    private final class OfOne {

        private final Watched watched;
        private final NavigableMap<Long, List<Shown.Event>> expected = new TreeMap<>();

        /** The watcher has been checked up to this revision. */
        private long through;

        private boolean hasBegun;

        OfOne(Watched watched) {
            this.watched = watched;
            for (int i = 0; i < changes.size(); i++) {
                Change change = changes.get(i);
                if (!watched.wants(change)) continue;
                boolean wantsPrevious = watched.previous() == Watched.Previous.SHOWN;
                Optional<String> ended = wantsPrevious ? previous.get(i) : Optional.empty();
                expected.computeIfAbsent(change.revision(), none -> new ArrayList<>())
                        .add(new Shown.Event(change.key(), change.value(), ended));
            }
            hasBegun = watched.from() > 0;
            through = Math.max(0, watched.from() - 1);
        }

        void run() {
            for (Shown shown : watched.shown()) {
                checked++;
                switch (shown) {
                    case Shown.Revision(long revision, List<Shown.Event> events) ->
                            revision(revision, events);
                    case Shown.Mark(long mark) -> mark(mark);
                }
            }
        }

        private void revision(long revision, List<Shown.Event> events) {
            if (!hasBegun) begin(revision - 1);
            if (revision <= through) {
                boolean isOld = revision < watched.from();
                String name = isOld ? "before its beginning" : "shown again or out of order";
                add(name, "revision " + revision + " comes behind " + through);
                return;
            }
            missing(revision - 1);
            through = revision;
            List<Shown.Event> right = expected.getOrDefault(revision, List.of());
            if (right.equals(events)) return;
            String why = "revision " + revision + " is shown as " + events + " and is " + right;
            add(what(right, events), why);
        }

        private void mark(long mark) {
            if (!hasBegun) begin(mark);
            if (mark < through) {
                add("mark goes back", mark + " comes behind " + through);
                return;
            }
            missing(mark);
            through = mark;
        }

        private void begin(long behind) {
            hasBegun = true;
            through = behind;
            if (behind >= watched.floor()) return;
            String why = "behind " + behind + ", and " + watched.floor() + " had been made";
            add("begins too early", why);
        }

        private void missing(long upTo) {
            if (upTo <= through) return;
            for (var missed : expected.subMap(through, false, upTo, true).entrySet()) {
                String why = "revision " + missed.getKey() + " never came: " + missed.getValue();
                add("missed change", why);
            }
        }

        private String what(List<Shown.Event> right, List<Shown.Event> shown) {
            if (right.isEmpty()) return "never made, or not wanted";
            if (new HashSet<>(right).equals(new HashSet<>(shown))) {
                return right.size() == shown.size() ? "order within a revision" : "shown twice";
            }
            if (right.containsAll(shown)) return "torn revision";
            return withoutPrevious(right).equals(withoutPrevious(shown))
                    ? "wrong previous value"
                    : "never made, or not wanted";
        }

        private List<Shown.Event> withoutPrevious(List<Shown.Event> events) {
            return events.stream()
                    .map(event -> new Shown.Event(event.key(), event.value(), Optional.empty()))
                    .toList();
        }

        private void add(String name, String explanation) {
            anomalies.add(new Anomaly(name, watched.name() + ": " + explanation, List.of()));
        }
    }
}
