package io.quorate.auth.oidc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;

import io.quorate.auth.oidc.JwtVerifier.Verdict;
import io.quorate.boot.TestProvider;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.URI;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Which tokens give which roles, with keys that come from a provider by HTTP. */
final class JwtVerifierTest {

    private static TestProvider provider;
    private static ProviderKeys keys;

    @BeforeAll
    static void start() throws Exception {
        provider = new TestProvider();
        keys = ProviderKeys.fetch(settings(provider.issuer()));
    }

    @AfterAll
    static void stop() {
        provider.close();
    }

    private static OidcSettings settings(String issuer) {
        List<RoleRule> rules =
                List.of(
                        new RoleRule("ops", "groups", "admins"),
                        new RoleRule("mail", "email", "ada@example.com"),
                        new RoleRule("writer", "scope", "kv.write"),
                        new RoleRule("reader", "scp", "kv.read*"),
                        new RoleRule("both", "scope", "openid kv.all"),
                        new RoleRule("pods", "sub", "system:*"),
                        new RoleRule("shop", "kubernetes.io.namespace", "shop"));
        return new OidcSettings(
                URI.create(issuer), "quorate", "sub", rules, Optional.empty(), Optional.empty());
    }

    private static Verdict verify(String token) {
        return new JwtVerifier(settings(provider.issuer()), InstantSource.system())
                .verify(token, keys);
    }

    /** What a token of an admin is to a node with this user claim and so many roles for admins. */
    private static Verdict verify(String token, String userClaim, int roles) {
        List<RoleRule> rules =
                IntStream.range(0, roles)
                        .mapToObj(i -> new RoleRule("r" + i, "groups", "admins"))
                        .toList();
        var settings =
                new OidcSettings(
                        URI.create(provider.issuer()),
                        "quorate",
                        userClaim,
                        rules,
                        Optional.empty(),
                        Optional.empty());
        return new JwtVerifier(settings, InstantSource.system()).verify(token, keys);
    }

    private static JWTClaimsSet.Builder admin() {
        return provider.claims("ada", "staff", "admins");
    }

    private static List<String> roles(JWTClaimsSet.Builder claims) throws Exception {
        return assertInstanceOf(Verdict.Valid.class, verify(provider.sign(claims))).roles();
    }

    private static void assertRefused(String why, JWTClaimsSet.Builder claims) throws Exception {
        var refused = assertInstanceOf(Verdict.Refused.class, verify(provider.sign(claims)));
        assertTrue(refused.why().contains(why), refused.why());
    }

    @Test
    void eachRuleThatMatchesGivesItsRole() throws Exception {
        assertEquals(List.of("ops"), roles(admin()));
        assertEquals(List.of("ops"), roles(admin().notBeforeTime(TestProvider.in(30))));
        assertEquals(List.of("ops"), roles(admin().audience(List.of("other", "quorate"))));
        assertEquals(
                List.of("ops", "pods", "shop"),
                roles(
                        admin().subject("system:a")
                                .claim("kubernetes.io", Map.of("namespace", "shop"))));
        assertRefused("0 roles", provider.claims("a-system:", "admins2", "Admins"));
        assertRefused(
                "0 roles",
                provider.claims("ada").claim("kubernetes.io", Map.of("namespace", "other")));
    }

    @Test
    void aRuleMatchesOneWordOfTheScopesAndOfNoOtherClaim() throws Exception {
        JWTClaimsSet.Builder ada = provider.claims("ada");
        assertEquals(List.of("writer"), roles(ada.claim("scope", "openid kv.write email")));
        assertEquals(List.of("both"), roles(ada.claim("scope", "openid kv.all")));
        assertRefused("0 roles", ada.claim("scope", "kv.writer not-kv.write"));
        assertRefused("0 roles", ada.claim("groups", "former admins"));
        assertEquals(List.of("reader"), roles(ada.claim("scp", "User.Read kv.read.all")));
    }

    @Test
    void aTokenMayHaveTwoHundredGroupsAndOmittedOnesAreNamed() throws Exception {
        String[] groups = TestProvider.manyGroupsWith("admins");
        assertEquals(List.of("ops"), roles(provider.claims("ada", groups)));
        assertRefused(
                "left out the claims [groups]",
                provider.claims("ada").claim("_claim_names", Map.of("groups", "src1")));
    }

    @Test
    void aKeyThatCannotBeUsedIsIgnoredAndBlocksNoOther() throws Exception {
        List<String> odd =
                List.of(
                        "{\"kty\":\"EC\",\"crv\":\"BP-256\",\"x\":\"AA\",\"y\":\"AA\"}",
                        "{\"kty\":\"RSA\",\"n\":\"AQAB\",\"e\":\"AQAB\"}",
                        "{\"kty\":\"RSA\",\"n\":1,\"x5c\":[null]}",
                        "{\"kty\":\"oct\",\"k\":\"AQAB\"}",
                        "{\"kty\":\"AKP\"}",
                        "{\"kty\":\"RSA\",\"n\":\"\",\"e\":\"\",\"x5c\":[\"\"]}",
                        "{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\"AA\"}",
                        "{}",
                        "null",
                        "7");
        List<String> listed = new ArrayList<>(odd);
        // A token that names no key is tried with these too, in no fixed order.
        for (int i = 0; i < 8; i++)
            listed.add(new ECKeyGenerator(Curve.P_384).generate().toPublicJWK().toString());
        try (var mixed = new TestProvider()) {
            mixed.alsoList(listed);
            ProviderKeys usable = ProviderKeys.fetch(settings(mixed.issuer()));
            assertEquals(odd.size(), usable.ignored().size(), usable.ignored()::toString);
            var verifier = new JwtVerifier(settings(mixed.issuer()), InstantSource.system());
            ECKey unnamed = new ECKey.Builder(mixed.key()).keyID(null).build();
            for (ECKey key : List.of(mixed.key(), unnamed)) {
                String token = TestProvider.sign(mixed.claims("ada", "admins"), key);
                assertInstanceOf(Verdict.Valid.class, verifier.verify(token, usable));
            }
        }
    }

    @Test
    void aWrongAudienceTimeOrUserIsRefused() throws Exception {
        assertRefused("audience", admin().audience("other"));
        assertRefused("audience", admin().audience(List.of()));
        assertRefused("expired", admin().expirationTime(TestProvider.in(-1)));
        assertRefused("no expiry", admin().expirationTime(null));
        assertRefused("not valid before", admin().notBeforeTime(TestProvider.in(1_800)));
        assertRefused("claim sub", admin().subject(null));
        assertRefused("claim sub", admin().subject(""));
        assertRefused("claim sub", admin().subject("x".repeat(256)));
        assertRefused("not verified", admin().claim("email_verified", false));
    }

    @Test
    void aWrongIssuerAlgorithmOrSignatureIsAForgery() throws Exception {
        var hmac = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), admin().build());
        hmac.sign(new MACSigner(provider.key().toECPublicKey().getEncoded()));
        ECKey sameId =
                new ECKey.Builder(TestProvider.newKey()).keyID(provider.key().getKeyID()).build();
        for (String token :
                List.of(
                        provider.sign(admin().issuer(provider.issuer() + "/")),
                        provider.sign(admin().claim("large", "x".repeat(12_300))),
                        TestProvider.sign(admin(), sameId),
                        new PlainJWT(admin().build()).serialize(),
                        hmac.serialize(),
                        "a.b.c",
                        ".")) assertInstanceOf(Verdict.Forged.class, verify(token), token);
        assertEquals(
                new Verdict.UnknownKey(),
                verify(TestProvider.sign(admin(), TestProvider.newKey())));
    }

    @Test
    void aKeyOnAnotherCurveVouchesForNoToken() throws Exception {
        ECKey unfit =
                new ECKeyGenerator(Curve.P_384)
                        .keyID(provider.key().getKeyID())
                        .generate()
                        .toPublicJWK();
        var verifier = new JwtVerifier(settings(provider.issuer()), InstantSource.system());

        Verdict verdict =
                verifier.verify(
                        provider.sign(admin()),
                        new ProviderKeys(Map.of("unfit", unfit), List.of()));

        assertInstanceOf(Verdict.Forged.class, verdict);
    }

    /** UTF-8 turns half a surrogate pair into '?', so two such names would be one user. */
    @Test
    void aNameThatUtf8CannotHoldIsRefused() throws Exception {
        String claims = admin().subject("HALF").build().toString().replace("HALF", "ada\\ud800");
        var header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(provider.key().getKeyID());
        var token = new JWSObject(header.build(), new Payload(claims));
        token.sign(new ECDSASigner(provider.key()));

        assertInstanceOf(Verdict.Refused.class, verify(token.serialize()));
    }

    @Test
    void anUnverifiedEmailNamesNoUserAndHarmsNoOtherName() throws Exception {
        String token =
                provider.sign(
                        admin().claim("email", "ceo@example.com").claim("email_verified", false));

        assertInstanceOf(Verdict.Refused.class, verify(token, "email", 1));
        assertInstanceOf(Verdict.Valid.class, verify(token, "sub", 1));
    }

    @Test
    void aTokenGivesNoMoreRolesThanALogEntryHasRoomFor() throws Exception {
        String token = provider.sign(admin());

        assertInstanceOf(Verdict.Valid.class, verify(token, "sub", 16));
        assertInstanceOf(Verdict.Refused.class, verify(token, "sub", 17));
    }

    @Test
    void noFieldOfAWrongTypeEscapesAsAnException() {
        String header = "\"alg\":\"ES256\",\"kid\":\"" + provider.key().getKeyID() + "\"";
        String claims = "\"iss\":\"" + provider.issuer() + "\"";
        String fields = "alg kid typ crit jwk jku x5c x5t x5u b64 enc iss sub aud exp nbf iat";
        String values = "null 1e999 -1 true \"\" [] [null] [1] {} {\"kty\":\"EC\"} {\"kty\":null}";
        for (String value : (values + " " + "[".repeat(2_000)).split(" ", -1)) {
            assertIsNotValid(value, "{" + claims + "}");
            assertIsNotValid("{" + header + "}", value);
            for (String field : fields.split(" ", -1)) {
                String odd = "\"" + field + "\":" + value + "}";
                assertIsNotValid("{" + header + "," + odd, "{" + claims + "}");
                assertIsNotValid("{" + odd, "{" + claims + "}");
                assertIsNotValid("{" + header + "}", "{" + claims + "," + odd);
            }
        }
    }

    private static void assertIsNotValid(String header, String claims) {
        String token = Base64URL.encode(header) + "." + Base64URL.encode(claims) + ".AAAA";
        assertFalse(verify(token) instanceof Verdict.Valid, token);
    }

    @Test
    void aProviderThatNamesAnotherIssuerGivesNoKeys() {
        var wrong =
                assertThrows(
                        IOException.class,
                        () -> ProviderKeys.fetch(settings(provider.issuer() + "/")));
        assertTrue(wrong.getMessage().contains("names the issuer"), wrong.getMessage());
    }

    /** Whoever can change keys on their way could sign tokens for any user. */
    @Test
    void keysAreNotFetchedFromAnotherHostWithoutTls() throws Exception {
        try (var other = new TestProvider()) {
            other.pointTo("http://provider.invalid/keys");
            var unsafe =
                    assertThrows(
                            IOException.class, () -> ProviderKeys.fetch(settings(other.issuer())));
            assertTrue(unsafe.getMessage().contains("no jwks_uri with https"), unsafe::getMessage);
        }
    }

    @Test
    void aDocumentWithoutKeysIsAnErrorAndNotAnEmptySet() throws Exception {
        try (var other = new TestProvider()) {
            other.pointTo(other.issuer() + "/.well-known/openid-configuration");
            var none =
                    assertThrows(
                            IOException.class, () -> ProviderKeys.fetch(settings(other.issuer())));
            assertTrue(none.getMessage().contains("has no list of keys"), none::getMessage);
        }
    }
}
