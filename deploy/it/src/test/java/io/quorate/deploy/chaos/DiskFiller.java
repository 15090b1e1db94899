package io.quorate.deploy.chaos;

import io.quorate.client.Bytes;
import io.quorate.client.KvException;
import io.quorate.client.RequestOptions;
import io.quorate.deploy.harness.TestCertificates;

import java.time.Duration;
import java.util.List;

/**
 * Writes large values while a member's disk is full. The member notices the full disk only when its
 * preallocated journal space is used up.
 */
final class DiskFiller {

    private static final int VALUE_BYTES = 256 << 10;
    private static final Bytes VALUE = Bytes.wrap(new byte[VALUE_BYTES]);

    /** Far more than the segment in use and the preallocated one. */
    private static final int PUTS_MAX = (64 << 20) / VALUE_BYTES;

    /** A cluster that has no majority with free space takes none. */
    private static final int REFUSALS_MAX = 5;

    private static final int KEYS = 8;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    private DiskFiller() {}

    /** Writes until the member has no space left, or too few of the others take writes. */
    static void fill(List<String> addresses, ChaosMember full) {
        var options = RequestOptions.defaults().withTimeout(CALL_TIMEOUT);
        int refusals = 0;
        try (var client =
                TestCertificates.clientBuilder().endpoints(addresses).options(options).build()) {
            for (int i = 0; full.hasFreeSpace() && refusals < REFUSALS_MAX; i++) {
                if (i == PUTS_MAX) throw new AssertionError(full.id() + " writes to a full disk");
                try {
                    client.put(Bytes.utf8("ballast/" + i % KEYS), VALUE);
                } catch (KvException refused) {
                    refusals++;
                }
            }
        }
    }
}
