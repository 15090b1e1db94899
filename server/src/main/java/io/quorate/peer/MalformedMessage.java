package io.quorate.peer;

/** A peer's message that cannot be decoded. The node drops it, logs it and goes on. */
public final class MalformedMessage extends Exception {

    private static final long serialVersionUID = 1L;

    public MalformedMessage(String why) {
        super(why);
    }

    /** The value of an unsigned field. Throws if it does not fit into a signed number. */
    public static long nonNegative(String name, long value) throws MalformedMessage {
        if (value < 0) throw new MalformedMessage(name + " " + Long.toUnsignedString(value));
        return value;
    }

    public static int nonNegative(String name, int value) throws MalformedMessage {
        if (value < 0) throw new MalformedMessage(name + " " + Integer.toUnsignedString(value));
        return value;
    }
}
