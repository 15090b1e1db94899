package io.quorate.core.command;

/** A keyspace's number of live keys and the bytes of those keys and values, or a change in both. */
public record Usage(long keys, long bytes) {

    public static final Usage NONE = new Usage(0, 0);

    public Usage plus(Usage more) {
        return new Usage(keys + more.keys, bytes + more.bytes);
    }

    public Usage minus(Usage less) {
        return new Usage(keys - less.keys, bytes - less.bytes);
    }
}
