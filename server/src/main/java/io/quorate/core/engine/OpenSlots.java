package io.quorate.core.engine;

/**
 * What a node holds above its committed entries, under an engine that accepts them in any order.
 *
 * @param accepted the slots in which it holds a value
 * @param missing the slots below the last of those in which it holds none
 */
public record OpenSlots(long accepted, long missing) {

    /** Also that of an engine whose log grows in order. */
    public static final OpenSlots NONE = new OpenSlots(0, 0);
}
