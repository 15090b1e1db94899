package io.quorate.deploy.bench;

import java.util.List;
import java.util.OptionalInt;

/**
 * One load of a {@link StoreComparison}, whose help describes each.
 *
 * @param valueBytes the size of the values, if the load names one, as {@code put:4096} does
 */
record Load(String kind, OptionalInt valueBytes) {

    static final Load PUT = parse("put");

    /** A load with a size of its own puts at most so many keys, and {@code list} lists them. */
    static final int LARGE_KEYS = 10_000;

    static Load parse(String text) {
        if (text.matches("put:[1-9][0-9]{0,5}"))
            return new Load(
                    "put", OptionalInt.of(Integer.parseInt(text.substring("put:".length()))));
        List<String> kinds = List.of("put", "get", "stale-get", "put-1", "page", "list");
        if (kinds.contains(text)) return new Load(text, OptionalInt.empty());
        throw new IllegalArgumentException("the loads are " + kinds + " and put:BYTES");
    }

    boolean isPut() {
        return kind.startsWith("put");
    }

    boolean hasOneClient() {
        return kind.equals("put-1") || isPaged();
    }

    private boolean isPaged() {
        return kind.equals("page") || kind.equals("list");
    }

    boolean isServedBy(Store store) {
        return store == Store.ETCD
                || store == Store.ETCD_API
                || (valueBytes.isEmpty() && !isPaged());
    }

    /** How many of a comparison's keys this load uses. */
    int keys(int all) {
        return valueBytes.isPresent() || kind.equals("list") ? Math.min(all, LARGE_KEYS) : all;
    }

    @Override
    public String toString() {
        return valueBytes.isPresent() ? kind + ":" + valueBytes.getAsInt() : kind;
    }
}
