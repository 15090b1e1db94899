package io.quorate.client;

import io.quorate.client.core.Failure;

/** The operation did not take effect and never will: you may send it again. */
public sealed class NotDoneException extends KvException permits ConflictException {

    private static final long serialVersionUID = 1L;

    NotDoneException(Failure failure) {
        super(failure);
    }
}
