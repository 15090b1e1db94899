package io.quorate.cli.backup;

import io.quorate.wire.CertificateFileException;
import io.quorate.wire.PemFile;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.net.ssl.TrustManager;

/** A prefix in an S3 bucket. Only this class needs the AWS SDK on the class path. */
final class S3Destination implements Destination {

    private static final Pattern URL =
            Pattern.compile("s3://([A-Za-z0-9][\\w.-]{1,253}[A-Za-z0-9])((?:/[^/]+)*)/?");

    /** A larger file goes in parts, so that a failed request repeats little. */
    private static final long PART_BYTES_MIN = 16 << 20;

    /** The most parts that S3 accepts for one object. */
    private static final int PARTS_MAX = 10_000;

    /** Sockets have no timeout for writes. This ends an upload to a server that has hung. */
    private static final Duration REQUEST_TIME_MAX = Duration.ofMinutes(10);

    private final S3Client s3;
    private final String bucket;

    /** Empty, or ends in a slash. */
    private final String prefix;

    private S3Destination(S3Client s3, String bucket, String prefix) {
        this.s3 = s3;
        this.bucket = bucket;
        this.prefix = prefix;
    }

    static Destination of(String url, Map<String, String> environment) {
        Matcher parts = URL.matcher(url);
        if (!parts.matches())
            throw new IllegalArgumentException("'" + url + "' is not s3://BUCKET/PREFIX");
        String prefix = (parts.group(2) + "/").substring(1);
        try {
            return new S3Destination(client(environment), parts.group(1), prefix);
        } catch (SdkException wrong) {
            boolean lacksRegion = String.valueOf(wrong.getMessage()).contains("load region");
            throw new IllegalArgumentException(
                    lacksRegion ? "set AWS_REGION, or AWS_ENDPOINT_URL" : wrong.getMessage(),
                    wrong);
        }
    }

    /** What the variables leave open, the SDK looks up in {@code ~/.aws} and the machine's role. */
    private static S3Client client(Map<String, String> environment) {
        var http = UrlConnectionHttpClient.builder();
        first(environment, "AWS_CA_BUNDLE")
                .map(S3Destination::trusting)
                .ifPresent(trusted -> http.tlsTrustManagersProvider(() -> trusted));
        // Many other servers refuse the SDK's newer checksums and its chunked encoding.
        S3ClientBuilder builder =
                S3Client.builder()
                        .httpClientBuilder(http)
                        .overrideConfiguration(its -> its.apiCallAttemptTimeout(REQUEST_TIME_MAX))
                        .serviceConfiguration(its -> its.chunkedEncodingEnabled(false))
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        Optional<String> endpoint = first(environment, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
        if (endpoint.isPresent()) {
            if (!endpoint.get().matches("https?://[^/\\s]+\\S*"))
                throw new IllegalArgumentException(
                        "AWS_ENDPOINT_URL must be a URL that begins with https:// or http://");
            builder.endpointOverride(URI.create(endpoint.get()))
                    .forcePathStyle(true)
                    .region(Region.US_EAST_1);
        }
        first(environment, "AWS_REGION", "AWS_DEFAULT_REGION")
                .map(Region::of)
                .ifPresent(builder::region);
        credentials(environment)
                .map(StaticCredentialsProvider::create)
                .ifPresent(builder::credentialsProvider);
        return builder.build();
    }

    /** Trusts the certificates of a PEM file, as AWS's own tools do. The SDK for Java does not. */
    private static TrustManager[] trusting(String file) {
        try {
            return PemFile.read(Path.of(file)).trustManagers();
        } catch (CertificateFileException wrong) {
            throw new IllegalArgumentException(
                    "AWS_CA_BUNDLE: cannot read certificates: " + wrong.getMessage(), wrong);
        }
    }

    private static Optional<AwsCredentials> credentials(Map<String, String> environment) {
        Optional<String> id = first(environment, "AWS_ACCESS_KEY_ID");
        Optional<String> secret = first(environment, "AWS_SECRET_ACCESS_KEY");
        if (id.isPresent() != secret.isPresent())
            throw new IllegalArgumentException(
                    "set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither");
        if (id.isEmpty()) return Optional.empty();
        Optional<String> token = first(environment, "AWS_SESSION_TOKEN");
        return Optional.of(
                token.isPresent()
                        ? AwsSessionCredentials.create(id.get(), secret.get(), token.get())
                        : AwsBasicCredentials.create(id.get(), secret.get()));
    }

    private static Optional<String> first(Map<String, String> environment, String... names) {
        return Stream.of(names)
                .map(name -> environment.getOrDefault(name, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    @Override
    public Map<String, Long> list() throws IOException {
        var request = ListObjectsV2Request.builder().bucket(bucket).prefix(prefix).delimiter("/");
        var sizes = new HashMap<String, Long>();
        try {
            for (S3Object file : s3.listObjectsV2Paginator(request.build()).contents())
                sizes.put(file.key().substring(prefix.length()), file.size());
        } catch (SdkException | UncheckedIOException failed) {
            throw failure("list", "", failed);
        }
        return sizes;
    }

    @Override
    public void upload(String name, ScratchFile content) throws IOException {
        String key = prefix + name;
        long bytes = content.size();
        try {
            if (bytes > PART_BYTES_MIN) uploadInParts(key, content);
            else s3.putObject(its -> its.bucket(bucket).key(key), body(content, 0, bytes));
        } catch (SdkException | UncheckedIOException failed) {
            throw failure("write", name, failed);
        }
    }

    private void uploadInParts(String key, ScratchFile content) throws IOException {
        long bytes = content.size();
        long partBytes = Math.max(PART_BYTES_MIN, Math.ceilDiv(bytes, PARTS_MAX));
        String id = s3.createMultipartUpload(its -> its.bucket(bucket).key(key)).uploadId();
        try {
            List<CompletedPart> parts = new ArrayList<>();
            for (long offset = 0; offset < bytes; offset += partBytes) {
                int number = parts.size() + 1;
                var part = UploadPartRequest.builder().bucket(bucket).key(key).uploadId(id);
                RequestBody body = body(content, offset, Math.min(partBytes, bytes - offset));
                String tag = s3.uploadPart(part.partNumber(number).build(), body).eTag();
                parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
            }
            s3.completeMultipartUpload(
                    its ->
                            its.bucket(bucket)
                                    .key(key)
                                    .uploadId(id)
                                    .multipartUpload(all -> all.parts(parts)));
        } catch (SdkException | UncheckedIOException failed) {
            // The SDK sends nothing from an interrupted thread, and the parts would cost money.
            var _ = Thread.interrupted();
            try {
                s3.abortMultipartUpload(its -> its.bucket(bucket).key(key).uploadId(id));
            } catch (SdkException | UncheckedIOException again) {
                failed.addSuppressed(again);
            }
            throw failed;
        }
    }

    private static RequestBody body(ScratchFile content, long offset, long bytes) {
        return RequestBody.fromContentProvider(
                () -> content.in(offset, offset + bytes), bytes, "application/octet-stream");
    }

    @Override
    public void download(String name, OutputStream out) throws IOException {
        try (var in = s3.getObject(its -> its.bucket(bucket).key(prefix + name))) {
            long bytes = in.transferTo(out);
            // The JDK takes a closed connection for the end, which would look like a damaged file.
            if (Optional.ofNullable(in.response().contentLength()).orElse(bytes) != bytes)
                throw new IOException("the connection ended after " + bytes + " bytes");
        } catch (SdkException | UncheckedIOException | IOException failed) {
            throw failure("download", name, failed);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            s3.deleteObject(its -> its.bucket(bucket).key(prefix + name));
        } catch (SdkException | UncheckedIOException failed) {
            throw failure("delete", name, failed);
        }
    }

    private IOException failure(String verb, String name, Exception failed) {
        String why = String.valueOf(failed.getMessage());
        if (failed instanceof S3Exception refused
                && refused.awsErrorDetails().errorCode() != null) {
            var details = refused.awsErrorDetails();
            why = details.errorCode() + ": " + details.errorMessage();
        } else if (why.startsWith("Unable to load credentials")) {
            why = "there are no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";
        }
        return new IOException("cannot " + verb + " " + this + name + ": " + why, failed);
    }

    @Override
    public void close() {
        s3.close();
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + prefix;
    }
}
