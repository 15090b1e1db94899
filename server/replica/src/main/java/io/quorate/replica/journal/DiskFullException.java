package io.quorate.replica.journal;

import java.io.IOException;

/** The disk has no free space for the requested operation. */
public final class DiskFullException extends IOException {

    private static final long serialVersionUID = 1L;

    public DiskFullException(String what, Throwable cause) {
        super(what, cause);
    }
}
