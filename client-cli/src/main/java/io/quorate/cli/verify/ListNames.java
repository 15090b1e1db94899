package io.quorate.cli.verify;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Names the lists of a run. After some appends the clients move on to a new list: each read returns
 * a whole list, so one long list would dominate a long run. Thread-safe.
 */
final class ListNames {

    /** After this many appends the clients move on to a new list. */
    private static final long APPENDS_MAX = 50;

    private final AtomicLongArray appends;

    ListNames(int atOnce) {
        appends = new AtomicLongArray(atOnce);
    }

    int atOnce() {
        return appends.length();
    }

    /**
     * The name of the current list at an index. Several lists are in use at once, one at each
     * index.
     */
    String current(int place) {
        return name(place, appends.get(place) / APPENDS_MAX);
    }

    /** Counts an append to the current list at an index, and returns the name of that list. */
    String appending(int place) {
        return name(place, appends.getAndIncrement(place) / APPENDS_MAX);
    }

    /** Every list that may have been appended to. */
    List<String> all() {
        List<String> names = new ArrayList<>();
        for (int place = 0; place < appends.length(); place++) {
            for (long turn = 0; turn * APPENDS_MAX <= appends.get(place); turn++) {
                names.add(name(place, turn));
            }
        }
        return names;
    }

    private static String name(int place, long turn) {
        return "l/" + place + "." + turn;
    }
}
