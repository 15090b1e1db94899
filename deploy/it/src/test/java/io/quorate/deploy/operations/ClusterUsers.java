package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.nimbusds.jose.JOSEException;

import io.quorate.boot.TestProvider;
import io.quorate.client.Bytes;
import io.quorate.client.Credentials;
import io.quorate.client.Grant;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RequestOptions;
import io.quorate.client.Right;
import io.quorate.client.core.Reason;
import io.quorate.deploy.chaos.TestUsers;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.TestCertificates;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The users of a cluster with TLS. The load is the user {@code app}, with a password or an API key,
 * or a user of an identity provider with the same role. {@code guest} may only observe. The
 * operator is root, by its certificate. For one thread.
 */
final class ClusterUsers implements AutoCloseable {

    /** The name of the tenant's user and of its home. */
    static final String TENANT = "tenant";

    private static final String APP = "app";
    private static final String GUEST = "guest";
    private static final String OF_ETCD = "go";
    private static final String ETCD_PASSWORD = "the-password-of-go";
    private static final String PASSWORD = "the password of app";

    private final KvClient root;
    private final String address;
    private final TestProvider provider;
    private final Path tokenFile;
    private Optional<String> appKey = Optional.empty();
    private Optional<String> guestKey = Optional.empty();
    private int keys;
    private int clients;

    ClusterUsers(KvClient root, String address, Path directory) {
        this.root = root;
        this.address = address;
        tokenFile = directory.resolve("app.token");
        try {
            provider = new TestProvider();
        } catch (IOException | JOSEException failed) {
            throw new AssertionError(failed);
        }
        renewToken();
    }

    /** The flags with which a member trusts the identity provider. */
    List<String> memberFlags() {
        if (!TestCertificates.isOn() || !OperatedMember.isThisBuild()) return List.of();
        return List.of(
                "--oidc-issuer=" + provider.issuer(),
                "--oidc-audience=quorate",
                "--oidc-roles=" + APP + ":groups=apps");
    }

    /** Replaces the token's file, as Kubernetes does. A token lasts an hour. */
    private void renewToken() {
        Path next = tokenFile.resolveSibling("next.token");
        try {
            Files.writeString(next, provider.sign(provider.claims("web", "apps")));
            Files.move(next, tokenFile, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | JOSEException failed) {
            throw new AssertionError(failed);
        }
    }

    void turnOn() {
        TestUsers.turnOn(root);
        appKey = Optional.of(add(APP, PASSWORD, onAllKeys(Grant.ALL_KEYSPACES)));
        guestKey = Optional.of(add(GUEST, "", List.of(Grant.of(Right.OBSERVE))));
        add(
                OF_ETCD,
                ETCD_PASSWORD,
                Stream.concat(onAllKeys("default").stream(), Stream.of(Grant.of(Right.LEASE)))
                        .toList());
    }

    /** Returns an API key of the new user. One whose response is lost is of no use. */
    private String add(String name, String password, List<Grant> grants) {
        TestUsers.ensure(() -> root.roles().add(name));
        grant(name, grants);
        TestUsers.ensure(() -> root.users().add(name, password, List.of(name)));
        List<String> secrets = new ArrayList<>();
        TestUsers.ensure(() -> secrets.add(root.users().createKey(name, "key-" + ++keys).secret()));
        return secrets.getFirst();
    }

    private void grant(String role, List<Grant> grants) {
        TestUsers.ensure(() -> root.roles().grant(role, grants));
    }

    private static List<Grant> onAllKeys(String keyspace) {
        return Stream.of(Right.READ, Right.WRITE)
                .map(right -> Grant.of(right, keyspace, Grant.ALL_KEYS))
                .toList();
    }

    /** For a client of the load. The clients take each kind of credentials in turn. */
    KvClient.Builder app() {
        var builder = TestCertificates.clientBuilder();
        if (appKey.isEmpty()) return builder;
        List<Credentials> kinds = new ArrayList<>();
        kinds.add(Credentials.password(APP, PASSWORD));
        kinds.add(Credentials.apiKey(appKey.get()));
        if (OperatedMember.isThisBuild()) kinds.add(Credentials.tokenFile(tokenFile));
        return builder.credentials(kinds.get(clients++ % kinds.size()));
    }

    /**
     * The user and the password of etcd's clients, as etcdctl takes them; empty while users are
     * off.
     */
    Optional<String> ofEtcd() {
        return appKey.map(_ -> OF_ETCD + ":" + ETCD_PASSWORD);
    }

    /** Whether the cluster has a tenant, which needs users and a server of this build. */
    static boolean hasTenant() {
        return TestCertificates.isOn() && OperatedMember.isThisBuild();
    }

    void addTenant() {
        TestUsers.ensure(() -> root.users().setHome(TENANT, TENANT));
        TestUsers.ensure(() -> root.users().setPassword(TENANT, ETCD_PASSWORD));
    }

    String ofTenant() {
        return TENANT + ":" + ETCD_PASSWORD;
    }

    /** The API key for the console; empty while users are off. */
    Optional<String> guestKey() {
        return guestKey;
    }

    /** Ends the tokens of the load, and lets the guest into each keyspace for a moment. */
    void changeRights() {
        TestUsers.ensure(() -> root.users().signOut(APP));
        try (var guest = guest()) {
            for (KeyspaceKind kind : KeyspaceKind.operated()) {
                List<Grant> grants = onAllKeys(kind.keyspace());
                grant(GUEST, grants);
                put(guest, kind);
                TestUsers.ensure(
                        () -> root.roles().revoke(GUEST, grants), Reason.ACCOUNT_NOT_FOUND);
                Eventually.holds(() -> assertDenied(guest, kind));
            }
        }
    }

    /** No operation may open a keyspace to the guest. The load goes on with a new token. */
    void check() {
        if (guestKey.isEmpty()) return;
        renewToken();
        try (var guest = guest()) {
            for (KeyspaceKind kind : KeyspaceKind.operated()) assertDenied(guest, kind);
        }
    }

    private KvClient guest() {
        return TestCertificates.clientBuilder()
                .endpoints(List.of(address))
                .options(RequestOptions.defaults().withTimeout(Duration.ofMinutes(1)))
                .credentials(Credentials.apiKey(guestKey.orElseThrow()))
                .build();
    }

    private static void assertDenied(KvClient guest, KeyspaceKind kind) {
        var refused = assertThrows(KvException.class, () -> put(guest, kind), kind::keyspace);
        assertEquals(Reason.PERMISSION_DENIED, refused.reason(), refused::getMessage);
    }

    private static void put(KvClient guest, KeyspaceKind kind) {
        KvClient keyspace = guest.keyspace(kind.keyspace());
        Bytes key = Bytes.utf8("guest");
        switch (kind) {
            case COUNTER -> keyspace.increment(key, 1);
            case SET -> keyspace.addElement(key, key);
            default -> keyspace.put(key, key);
        }
    }

    @Override
    public void close() {
        provider.close();
    }
}
