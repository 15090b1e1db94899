package io.quorate.boot.console;

import io.quorate.json.JsonText;

import java.util.ArrayDeque;
import java.util.Locale;

/** The recent events at this node, as the console lists them. Safe to share between threads. */
public final class RecentEvents {

    /** The most events that are kept: about as many as a person would read. */
    private static final int EVENTS_MAX = 100;

    /** The kind of an event. The console may colour events by it. */
    public enum Kind {
        ELECTION,
        MEMBERS,
        SNAPSHOT,
        ALARM
    }

    private record RecentEvent(long number, long epochMillis, Kind kind, String text, int times) {}

    private final ArrayDeque<RecentEvent> events = new ArrayDeque<>();
    private long lastNumber;

    /** Adds an event. A repeated one is listed only once, so that it does not push out others. */
    public synchronized void add(Kind kind, String text) {
        int times = 1;
        RecentEvent last = events.peekLast();
        if (last != null && last.kind() == kind && last.text().equals(text)) {
            times += events.removeLast().times();
        } else if (events.size() == EVENTS_MAX) {
            events.removeFirst();
        }
        events.add(new RecentEvent(++lastNumber, System.currentTimeMillis(), kind, text, times));
    }

    /** Writes the events as a list with this name, the oldest first. */
    synchronized void write(JsonText json, String name) {
        json.list(name);
        for (RecentEvent each : events) {
            json.object()
                    .field("number", each.number())
                    .field("at", each.epochMillis())
                    .field("kind", each.kind().name().toLowerCase(Locale.ROOT))
                    .field("text", each.text())
                    .field("times", each.times())
                    .end();
        }
        json.endList();
    }
}
