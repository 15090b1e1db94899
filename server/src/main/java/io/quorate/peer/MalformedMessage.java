package io.quorate.peer;

/** A peer's message that cannot be decoded. The node drops it, logs it and goes on. */
public final class MalformedMessage extends Exception {

    private static final long serialVersionUID = 1L;

    public MalformedMessage(String why) {
        super(why);
    }
}
