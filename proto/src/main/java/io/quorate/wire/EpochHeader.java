package io.quorate.wire;

import io.grpc.Metadata;

/**
 * The header with the highest epoch that the calling client has seen. The epoch counts a cluster's
 * disaster recoveries, such as the promotion of a standby site. Members of the old site refuse a
 * call with a newer epoch.
 */
public final class EpochHeader {

    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("quorate-epoch", Metadata.ASCII_STRING_MARSHALLER);

    private EpochHeader() {}

    /** Sets the header, except for epoch 0, which means that the cluster was never recovered. */
    public static void addTo(Metadata headers, long epoch) {
        headers.discardAll(KEY);
        if (epoch > 0) headers.put(KEY, Long.toString(epoch));
    }

    /** The epoch (count of restores and failovers) in the headers; 0 if missing or not a number. */
    public static long of(Metadata headers) {
        String text = headers.get(KEY);
        try {
            return text == null ? 0 : Long.parseLong(text);
        } catch (NumberFormatException noNumber) {
            return 0;
        }
    }
}
