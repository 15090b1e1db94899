package io.quorate.core.command;

/**
 * The size of a keyspace, or the amount by which a change alters it.
 *
 * @param keys the number of live keys
 * @param bytes the bytes of these keys and their values
 */
public record Usage(long keys, long bytes) {

    public static final Usage NONE = new Usage(0, 0);

    public Usage plus(Usage more) {
        return new Usage(keys + more.keys, bytes + more.bytes);
    }

    public Usage minus(Usage less) {
        return new Usage(keys - less.keys, bytes - less.bytes);
    }
}
