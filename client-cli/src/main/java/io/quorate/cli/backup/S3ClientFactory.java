package io.quorate.cli.backup;

import io.quorate.wire.CertificateFileException;
import io.quorate.wire.PemFile;
import io.quorate.wire.SecretFile;

import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Creates an S3 client from the environment variables that AWS's own tools read. If a variable is
 * not set, the SDK falls back to {@code ~/.aws} and the machine's IAM role. An invalid variable
 * causes an {@code IllegalArgumentException}.
 */
final class S3ClientFactory {

    /**
     * The time limit of one request. Sockets have no write timeout, so without this limit an upload
     * to a hung server would block forever.
     */
    private static final Duration REQUEST_TIME_MAX = Duration.ofMinutes(10);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    /** The longest web identity token that AWS takes. */
    private static final int TOKEN_BYTES_MAX = 20_000;

    private final Map<String, String> environment;
    private final ProxyVariables proxies;

    S3ClientFactory(Map<String, String> environment) {
        this.environment = environment;
        this.proxies = ProxyVariables.of(environment);
    }

    S3Client create() {
        SdkHttpClient http = httpClient();
        // Many S3-compatible servers reject the SDK's newer checksums and its chunked encoding.
        S3ClientBuilder builder =
                S3Client.builder()
                        .httpClient(http)
                        .overrideConfiguration(configuration ->
                                configuration
                                        .apiCallAttemptTimeout(REQUEST_TIME_MAX)
                                        .addExecutionInterceptor(new ProxyNamer()))
                        .serviceConfiguration(
                                configuration -> configuration.chunkedEncodingEnabled(false))
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        if (endpoint("S3").isPresent()) builder.forcePathStyle(true);
        locate(builder, "S3");
        key().<AwsCredentialsProvider>map(StaticCredentialsProvider::create)
                .or(() -> webIdentity(http))
                .ifPresent(builder::credentialsProvider);
        return builder.build();
    }

    private void locate(AwsClientBuilder<?, ?> builder, String service) {
        Optional<URI> endpoint = endpoint(service);
        endpoint.ifPresent(builder::endpointOverride);
        first("AWS_REGION", "AWS_DEFAULT_REGION")
                .map(Region::of)
                .or(() -> endpoint.or(() -> endpoint("S3")).map(_ -> Region.US_EAST_1))
                .ifPresent(builder::region);
    }

    private Optional<URI> endpoint(String service) {
        Optional<String> url = first("AWS_ENDPOINT_URL_" + service, "AWS_ENDPOINT_URL");
        if (url.isPresent() && !url.get().matches("https?://[^/\\s]+\\S*"))
            throw new IllegalArgumentException(
                    "AWS_ENDPOINT_URL must be a URL that begins with https:// or http://");
        return url.map(URI::create);
    }

    /**
     * Creates the HTTP client. If no environment variable names a proxy, the SDK takes the proxy
     * from Java's system properties.
     */
    private SdkHttpClient httpClient() {
        Optional<TrustManager[]> trusted = first("AWS_CA_BUNDLE").map(S3ClientFactory::trusting);
        if (proxies.namesProxy()) {
            Optional<SSLSocketFactory> tls = trusted.map(S3ClientFactory::socketFactory);
            return UrlConnectionHttpClient.create(target -> open(target, tls));
        }
        var http = UrlConnectionHttpClient.builder();
        trusted.ifPresent(managers -> http.tlsTrustManagersProvider(() -> managers));
        return http.connectionTimeout(CONNECT_TIMEOUT).socketTimeout(READ_TIMEOUT).build();
    }

    /**
     * Adds the proxy's address to the message of a connection failure, which would otherwise seem
     * to be the S3 server's fault.
     */
    private final class ProxyNamer implements ExecutionInterceptor {

        @Override
        public Throwable modifyException(Context.FailedExecution call, ExecutionAttributes unused) {
            Throwable failed = call.exception();
            if (!(failed.getCause() instanceof IOException cause)) return failed;
            return call.httpRequest()
                    .flatMap(request -> proxies.proxyFor(request.getUri()))
                    .map(proxy -> "through the proxy " + proxy + ": " + failed.getMessage())
                    .<Throwable>map(why -> SdkClientException.create(why, cause))
                    .orElse(failed);
        }
    }

    private HttpURLConnection open(URI target, Optional<SSLSocketFactory> tls) {
        HttpURLConnection connection;
        try {
            Optional<HttpProxy> proxy = proxies.proxyFor(target);
            connection =
                    proxy.isPresent()
                            ? proxy.get().open(target)
                            : (HttpURLConnection) target.toURL().openConnection();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (IllegalArgumentException wrong) {
            throw SdkClientException.create(wrong.getMessage());
        }
        if (connection instanceof HttpsURLConnection https)
            tls.ifPresent(https::setSSLSocketFactory);
        connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
        connection.setReadTimeout((int) READ_TIMEOUT.toMillis());
        return connection;
    }

    /**
     * Trust managers for the CA certificates in the PEM file that {@code AWS_CA_BUNDLE} names.
     * AWS's own tools honour that variable, but the SDK for Java does not.
     */
    private static TrustManager[] trusting(String file) {
        try {
            return PemFile.read(Path.of(file)).trustManagers();
        } catch (CertificateFileException wrong) {
            throw new IllegalArgumentException(
                    "AWS_CA_BUNDLE: cannot read certificates: " + wrong.getMessage(), wrong);
        }
    }

    private static SSLSocketFactory socketFactory(TrustManager[] trusted) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trusted, null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this JDK has no TLS", missing);
        }
    }

    private Optional<AwsCredentials> key() {
        Optional<String> id = first("AWS_ACCESS_KEY_ID");
        Optional<String> secret = first("AWS_SECRET_ACCESS_KEY");
        if (id.isPresent() != secret.isPresent())
            throw new IllegalArgumentException(
                    "set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither");
        if (id.isEmpty()) return Optional.empty();
        Optional<String> token = first("AWS_SESSION_TOKEN");
        return Optional.of(
                token.isPresent()
                        ? AwsSessionCredentials.create(id.get(), secret.get(), token.get())
                        : AwsBasicCredentials.create(id.get(), secret.get()));
    }

    /**
     * A credentials provider that signs in with a web identity token; empty if no token file is
     * configured. The provider exchanges the token for an IAM role's temporary keys, and renews the
     * keys before they expire. The SDK's built-in provider is not used, because it would ignore the
     * configured proxy and CAs.
     */
    private Optional<AwsCredentialsProvider> webIdentity(SdkHttpClient http) {
        Optional<Path> file = first("AWS_WEB_IDENTITY_TOKEN_FILE").map(Path::of);
        if (file.isEmpty()) return Optional.empty();
        String role =
                first("AWS_ROLE_ARN")
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN"));
        Supplier<AssumeRoleWithWebIdentityRequest> request =
                () ->
                        AssumeRoleWithWebIdentityRequest.builder()
                                .roleArn(role)
                                .roleSessionName(first("AWS_ROLE_SESSION_NAME").orElse("kvctl"))
                                .webIdentityToken(token(file.get()))
                                .build();
        var sts =
                StsClient.builder()
                        .httpClient(http)
                        .overrideConfiguration(configuration ->
                                configuration.addExecutionInterceptor(new ProxyNamer()))
                        .credentialsProvider(AnonymousCredentialsProvider.create());
        locate(sts, "STS");
        StsClient client = sts.build();
        return Optional.of(
                new RoleKeys(
                        () -> client.assumeRoleWithWebIdentity(request.get()).credentials(),
                        InstantSource.system()));
    }

    private static String token(Path file) {
        try {
            return SecretFile.read(file, "a token", TOKEN_BYTES_MAX).strip();
        } catch (IllegalArgumentException bad) {
            throw SdkClientException.create("AWS_WEB_IDENTITY_TOKEN_FILE: " + bad.getMessage());
        }
    }

    private Optional<String> first(String... names) {
        return Stream.of(names)
                .map(name -> environment.getOrDefault(name, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }
}
