package io.quorate.replica.standby;

import java.io.IOException;

/** A promotion goes on from this node's log, and the journal has since lost a part of that log. */
public final class LostPromotionSourceException extends IOException {

    private static final long serialVersionUID = 1L;

    LostPromotionSourceException(String message) {
        super(message);
    }
}
