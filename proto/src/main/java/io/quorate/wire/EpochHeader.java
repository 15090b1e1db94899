package io.quorate.wire;

import io.grpc.Metadata;

/**
 * The header of a call that names the latest epoch which its client has seen. After a promotion,
 * members of the old site refuse such a call.
 */
public final class EpochHeader {

    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("quorate-epoch", Metadata.ASCII_STRING_MARSHALLER);

    private EpochHeader() {}

    /** Sets the header, unless the epoch is the first. */
    public static void addTo(Metadata headers, long epoch) {
        headers.discardAll(KEY);
        if (epoch > 0) headers.put(KEY, Long.toString(epoch));
    }

    /** The epoch of a call; 0 if it names none, or no number. */
    public static long of(Metadata headers) {
        String text = headers.get(KEY);
        try {
            return text == null ? 0 : Long.parseLong(text);
        } catch (NumberFormatException noNumber) {
            return 0;
        }
    }
}
