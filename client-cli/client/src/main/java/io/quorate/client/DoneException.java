package io.quorate.client;

import io.quorate.client.core.Failure;
import io.quorate.client.core.Floors;

import java.util.OptionalLong;

/** The operation took effect, although its response is an error. */
public final class DoneException extends KvException {

    private static final long serialVersionUID = 1L;

    DoneException(Failure failure) {
        super(failure);
    }

    /** The revision of the write, or a later one; empty if the server is too old to report it. */
    public OptionalLong revision() {
        return receipt().stream().mapToLong(Floors.Place::revision).findFirst();
    }
}
