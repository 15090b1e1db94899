package io.quorate.deploy.harness;

import io.quorate.client.Consistency;
import io.quorate.client.KvClient;
import io.quorate.client.RequestOptions;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Creates clients whose timeout outlasts elections. By default their reads see all acknowledged
 * writes.
 */
public final class LongTimeoutClient {

    /** Far more than elections take, also where a machine has much else to do. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    /** The variables that give {@code kvctl} the same timeout. */
    static final Map<String, String> KVCTL_VARIABLES =
            Map.of("KVCTL_TIMEOUT", CALL_TIMEOUT.toSeconds() + "s");

    private LongTimeoutClient() {}

    /** A client of these endpoints, with commas between. It names no level, as a ring demands. */
    public static KvClient of(String endpoints) {
        return of(endpoints, RequestOptions.defaults());
    }

    /** The same with reads of a level. */
    public static KvClient of(String endpoints, Consistency level) {
        return of(endpoints, RequestOptions.defaults().withConsistency(level));
    }

    private static KvClient of(String endpoints, RequestOptions options) {
        return TestCertificates.clientBuilder()
                .endpoints(List.of(endpoints.split(",", -1)))
                .options(options.withTimeout(CALL_TIMEOUT))
                .build();
    }
}
