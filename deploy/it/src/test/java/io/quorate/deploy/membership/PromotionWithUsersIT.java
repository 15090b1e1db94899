package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Credentials;
import io.quorate.client.RequestOptions;
import io.quorate.deploy.chaos.TestUsers;
import io.quorate.deploy.harness.DataAssertions;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.TestCertificates;
import io.quorate.deploy.harness.TwoSites;
import io.quorate.deploy.harness.WithTls;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The primary site has been gone for so long that the standbys no longer trust their rights. */
@WithTls
@Timeout(300)
@EmbeddedNodes
class PromotionWithUsersIT {

    private static final Duration DEADLINE = Duration.ofMinutes(1);
    private static final Bytes KEY = Bytes.utf8("key");
    private static final String PASSWORD = "the password of app";

    @Test
    void rootPromotesByItsCertificateAndThenPasswordsWorkAgain() {
        try (var sites =
                new TwoSites("promotion-with-users", List.of(NodeEnvironment.onLoopback()))) {
            sites.addStandbys(Stream.generate(PromotionWithUsersIT::standby).limit(3).toList());
            KvdNode primary = sites.east().getFirst();
            try (var root = LongTimeoutClient.of(primary.clientAddress())) {
                TestUsers.turnOn(root);
                TestUsers.ensure(() -> root.users().add("app", PASSWORD, List.of("unrestricted")));
                long revision = root.put(KEY, KEY).header().revision();
                sites.west().forEach(node -> DataAssertions.awaitRevision(node, revision));
            }
            primary.kill();
            sites.west().getLast().kill();
            String west = sites.west().getFirst().clientAddress();
            sites.west()
                    .getFirst()
                    .await(DEADLINE, "distrusts its rights", () -> isUnconfirmed(west));

            String done = kvctl(west, "standby promote west -o json").expect(0).text();

            assertTrue(done.contains("\"voters\":[\"w1\",\"w2\"],\"left_out\":[\"w3\"]"), done);
            try (var app =
                    TestCertificates.clientBuilder()
                            .endpoints(List.of(west))
                            .options(RequestOptions.defaults().withTimeout(DEADLINE))
                            .credentials(Credentials.password("app", PASSWORD))
                            .build()) {
                assertEquals(KEY, app.get(KEY).kv().orElseThrow().value());
            }
            kvctl(west, "put key next").expect(0);
        }
    }

    private static NodeEnvironment standby() {
        return NodeEnvironment.onLoopback().with(Map.of("KVD_RIGHTS_STALE_MAX", "5s"));
    }

    private static boolean isUnconfirmed(String endpoint) {
        return kvctl(endpoint, "get key --consistency eventual --timeout 1s -o json")
                .err()
                .contains("NOT_CONFIRMED");
    }

    private static ProgramResult kvctl(String endpoint, String command) {
        return InProcessKvctl.kvctl(endpoint, command.split(" ", -1));
    }
}
