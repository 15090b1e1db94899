package io.quorate.cli.verify;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.random.RandomGenerator;

/**
 * Chooses the names of the lists that a workload's clients read and append to. After a fixed number
 * of appends, a list is replaced by a new one. Otherwise reads, which return a whole list, would
 * get ever slower. Thread-safe.
 */
final class ListNames {

    /** After this many appends the clients move on to a new list. */
    private static final long APPENDS_MAX = 50;

    private final AtomicLongArray appends;

    ListNames(int atOnce) {
        appends = new AtomicLongArray(atOnce);
    }

    /** Picks one of the lists that are in use, for a read. */
    String current(RandomGenerator random) {
        int place = random.nextInt(appends.length());
        return name(place, appends.get(place) / APPENDS_MAX);
    }

    /** Picks one of the lists that are in use, and counts an append to it. */
    String appending(RandomGenerator random) {
        int place = random.nextInt(appends.length());
        return name(place, appends.getAndIncrement(place) / APPENDS_MAX);
    }

    /** Every list that may have been appended to. */
    List<String> all() {
        List<String> names = new ArrayList<>();
        for (int place = 0; place < appends.length(); place++) {
            long last = appends.get(place) / APPENDS_MAX;
            for (long generation = 0; generation <= last; generation++) {
                names.add(name(place, generation));
            }
        }
        return names;
    }

    private static String name(int place, long generation) {
        return "l/" + place + "." + generation;
    }
}
