package io.quorate.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Right;
import io.quorate.core.access.StoredKey;
import io.quorate.core.access.User;
import io.quorate.transport.RemoteEnd;
import io.quorate.wire.AuthorizationHeader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Which user a credential identifies, and when it stops doing so. */
final class AuthenticatorTest {

    private final TestAccessControl node = new TestAccessControl();

    @BeforeEach
    void enable() {
        node.enable();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Optional<String> userOf(Credential credential) {
        return node.access.authenticator.user(credential).map(User::name);
    }

    private static Credential certificateOf(String user) {
        return new Credential.Certificate(Optional.of(user), List.of("fingerprint of " + user));
    }

    private Credential addKey(String user, long expiresMillis) {
        String secret = Secrets.newApiKey();
        node.change(
                new AccountChange.AddKey(
                        user,
                        "key",
                        new StoredKey(Secrets.hashApiKey(secret), expiresMillis).encode()));
        return node.access
                .authenticator
                .known(
                        Optional.of(AuthorizationHeader.text(secret)),
                        RemoteEnd.plain(new InetSocketAddress(0)))
                .orElseThrow();
    }

    @Test
    void anApiKeyEndsAtItsExpiry() {
        var _ = node.addUser("app", Grant.of(Right.READ));
        Credential key = addKey("app", 1_000);

        node.now = Instant.ofEpochMilli(999);
        assertTrue(node.access.authenticator.isSignedIn(key));
        assertFalse(node.access.authenticator.hasExpired(key));

        node.now = Instant.ofEpochMilli(1_000);
        assertFalse(node.access.authenticator.isSignedIn(key));
        assertTrue(node.access.authenticator.hasExpired(key));
    }

    @Test
    void noCacheKeepsADeletedKeyOrUser() {
        var _ = node.addUser("app", Grant.of(Right.READ));
        Credential key = addKey("app", StoredKey.NEVER);
        assertEquals(Optional.of("app"), userOf(key));
        assertEquals(Optional.of("app"), userOf(certificateOf("app")));

        node.change(new AccountChange.DeleteKey("app", "key"));
        assertEquals(Optional.empty(), node.access.authenticator.caller(key));
        node.change(new AccountChange.DeleteUser("app"));
        assertEquals(
                Optional.of(Caller.ANONYMOUS),
                node.access.authenticator.caller(certificateOf("app")));
    }

    @Test
    void theCertificateOfAnUnknownUserIsRefusedOnceAnyUserHasAHome() {
        assertEquals(Optional.of("anonymous"), userOf(certificateOf("unknown")));
        assertFalse(node.access.hasHomes());

        node.change(new AccountChange.SetHome("tenant", node.addKeyspaceWithGroup("home")));

        assertTrue(node.access.hasHomes());
        assertEquals(Optional.empty(), userOf(certificateOf("unknown")));
        assertEquals(Optional.of("tenant"), userOf(certificateOf("tenant")));
    }

    @Test
    void eachHashHasItsOwnSaltAndMatchesOnlyItsPassword() {
        String hash = Secrets.hashPassword("right", 1);
        assertNotEquals(hash, Secrets.hashPassword("right", 1));
        assertNotEquals(Secrets.newApiKey(), Secrets.newApiKey());
        assertTrue(Secrets.matches("right", hash));
        assertFalse(Secrets.matches("wrong", hash));
        assertFalse(Secrets.matches("right", hash.replace("pbkdf2", "other")));
        assertFalse(Secrets.matches("right", Secrets.hashOfNoPassword(1)));
    }

    @Test
    void aRevokedCertificateIdentifiesNobodyAndNotEvenAnonymous() {
        String fingerprint = "ab".repeat(32);
        var chain = new Credential.Certificate(Optional.of("root"), List.of("cd", fingerprint));
        assertEquals(Optional.of("root"), userOf(chain));

        node.change(new AccountChange.RevokeCertificate(fingerprint));

        assertEquals(Optional.empty(), userOf(chain));
        assertEquals(Optional.of("root"), userOf(certificateOf("root")));
    }

    @Test
    void neitherATokenFromBeforeASignOutNorAnAnonymousCallerIsSignedIn() {
        Credential token =
                Credential.Token.of(
                        Tokens.Expiry.FIXED,
                        node.state.epoch(),
                        node.privileges("root").user().caller(),
                        1);
        assertTrue(node.access.authenticator.isSignedIn(token));

        node.change(new AccountChange.SignOut("root"));

        assertFalse(node.access.authenticator.isSignedIn(token));
        assertFalse(node.access.authenticator.isSignedIn(new Credential.None()));
    }
}
