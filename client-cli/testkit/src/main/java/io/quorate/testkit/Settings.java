package io.quorate.testkit;

import java.util.List;
import java.util.stream.Stream;

/** The flags of {@code kvd} that all members have, in a process or in a container. */
final class Settings {

    private Settings() {}

    /**
     * A member's flags. The long timeouts suit a machine that is busy with tests.
     *
     * @param cluster id=host:port of each member, with commas between them
     * @param tls its flags for TLS, if it has any
     * @param more the flags that depend on where the member runs
     */
    static List<String> of(String id, String cluster, List<String> tls, String... more) {
        var shared =
                Stream.of(
                        "--id=" + id,
                        "--initial-cluster=" + cluster,
                        "--journal-segment-size=8MiB",
                        "--election-timeout=1s",
                        "--heartbeat=100ms");
        return Stream.of(shared, tls.stream(), Stream.of(more)).flatMap(all -> all).toList();
    }
}
