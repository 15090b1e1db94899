package io.quorate.boot;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An OpenID Connect provider on loopback, with one key at a time. Thread-safe. */
@SuppressWarnings("JavaUtilDate")
public final class TestProvider implements AutoCloseable {

    private final HttpServer server;
    private volatile ECKey key = newKey();
    private volatile String otherKeys = "";
    private volatile String keysAddress;
    private volatile boolean isDown;

    public TestProvider() throws IOException, JOSEException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        keysAddress = issuer() + "/keys";
        serve(
                "/.well-known/openid-configuration",
                () -> "{\"issuer\":\"%s\",\"jwks_uri\":\"%s\"}".formatted(issuer(), keysAddress));
        serve("/keys", () -> "{\"keys\":[" + otherKeys + key.toPublicJWK() + "]}");
        server.start();
    }

    private void serve(String path, Supplier<String> json) {
        server.createContext(
                path,
                exchange -> {
                    try (exchange) {
                        exchange.sendResponseHeaders(isDown ? 503 : 200, 0);
                        exchange.getResponseBody().write(json.get().getBytes(UTF_8));
                    }
                });
    }

    public static ECKey newKey() throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyID(UUID.randomUUID().toString()).generate();
    }

    public String issuer() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    public ECKey key() {
        return key;
    }

    public void rotateKey() throws JOSEException {
        key = newKey();
    }

    /** Lists these JSON values before its key. */
    public void alsoList(List<String> keys) {
        otherKeys = String.join(",", keys) + ",";
    }

    /** Names another address as that of its keys. */
    public void pointTo(String address) {
        keysAddress = address;
    }

    public void goDown() {
        isDown = true;
    }

    public void comeBack() {
        isDown = false;
    }

    /** The claims of a valid token. */
    public JWTClaimsSet.Builder claims(String subject, String... groups) {
        return new JWTClaimsSet.Builder()
                .issuer(issuer())
                .audience("quorate")
                .subject(subject)
                .claim("groups", List.of(groups))
                .expirationTime(in(3_600));
    }

    /** As many groups as Entra ID puts into a token, and one of them with this name. */
    public static String[] manyGroupsWith(String name) {
        Stream<String> ids = IntStream.range(1, 200).mapToObj(i -> new UUID(i, -i).toString());
        return Stream.concat(ids, Stream.of(name)).toArray(String[]::new);
    }

    public static Date in(long seconds) {
        return Date.from(Instant.now().plusSeconds(seconds));
    }

    public String sign(JWTClaimsSet.Builder claims) throws JOSEException {
        return sign(claims, key);
    }

    public static String sign(JWTClaimsSet.Builder claims, ECKey with) throws JOSEException {
        var header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(with.getKeyID()).build();
        var token = new SignedJWT(header, claims.build());
        token.sign(new ECDSASigner(with));
        return token.serialize();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
