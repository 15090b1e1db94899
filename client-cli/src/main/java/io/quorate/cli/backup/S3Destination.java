package io.quorate.cli.backup;

import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;
import software.amazon.awssdk.services.sts.model.StsException;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A backup destination under a key prefix in an S3 bucket. Only this class, {@code S3ClientFactory}
 * and {@code RoleKeys} need the AWS SDK on the class path.
 */
final class S3Destination implements Destination {

    private static final Pattern URL =
            Pattern.compile("s3://([A-Za-z0-9][\\w.-]{1,253}[A-Za-z0-9])((?:/[^/]+)*)/?");

    /**
     * The smallest part size. A larger file is sent as a multipart upload, so that a failed request
     * resends only one part.
     */
    private static final long PART_BYTES_MIN = 16 << 20;

    /** The most parts that S3 accepts for one object. */
    private static final int PARTS_MAX = 10_000;

    private final S3Client s3;
    private final String bucket;

    /** The prefix of the S3 object keys. It is empty or ends in a slash. */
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
            return new S3Destination(
                    new S3ClientFactory(environment).create(), parts.group(1), prefix);
        } catch (SdkException wrong) {
            boolean lacksRegion = String.valueOf(wrong.getMessage()).contains("load region");
            throw new IllegalArgumentException(
                    lacksRegion ? "set AWS_REGION, or AWS_ENDPOINT_URL" : wrong.getMessage(),
                    wrong);
        }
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
            else s3.putObject(request -> request.bucket(bucket).key(key), body(content, 0, bytes));
        } catch (SdkException | UncheckedIOException failed) {
            throw failure("write", name, failed);
        }
    }

    private void uploadInParts(String key, ScratchFile content) throws IOException {
        long bytes = content.size();
        long partBytes = Math.max(PART_BYTES_MIN, Math.ceilDiv(bytes, PARTS_MAX));
        String id = s3.createMultipartUpload(request -> request.bucket(bucket).key(key)).uploadId();
        try {
            List<CompletedPart> parts = new ArrayList<>();
            for (long offset = 0; offset < bytes; offset += partBytes) {
                int number = parts.size() + 1;
                var part = UploadPartRequest.builder().bucket(bucket).key(key).uploadId(id);
                RequestBody body = body(content, offset, Math.min(partBytes, bytes - offset));
                String tag = s3.uploadPart(part.partNumber(number).build(), body).eTag();
                parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
            }
            s3.completeMultipartUpload(request ->
                    request.bucket(bucket)
                            .key(key)
                            .uploadId(id)
                            .multipartUpload(all -> all.parts(parts)));
        } catch (SdkException | UncheckedIOException failed) {
            // Clear the interrupt flag, or the SDK would not send the abort request. S3 charges for
            // the parts of an upload that is never aborted.
            var _ = Thread.interrupted();
            try {
                s3.abortMultipartUpload(request -> request.bucket(bucket).key(key).uploadId(id));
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
        try (var in = s3.getObject(request -> request.bucket(bucket).key(prefix + name))) {
            long bytes = in.transferTo(out);
            // The JDK reports a dropped connection as a normal end of stream. Check the length, so
            // that a truncated download is not mistaken for a damaged backup.
            if (Optional.ofNullable(in.response().contentLength()).orElse(bytes) != bytes)
                throw new IOException("the connection ended after " + bytes + " bytes");
        } catch (SdkException | UncheckedIOException | IOException failed) {
            throw failure("download", name, failed);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            s3.deleteObject(request -> request.bucket(bucket).key(prefix + name));
        } catch (SdkException | UncheckedIOException failed) {
            throw failure("delete", name, failed);
        }
    }

    private IOException failure(String verb, String name, Exception failed) {
        String why = String.valueOf(failed.getMessage());
        if (failed instanceof AwsServiceException refused
                && refused.awsErrorDetails().errorCode() != null) {
            var details = refused.awsErrorDetails();
            why = details.errorCode() + ": " + details.errorMessage();
            if (refused instanceof StsException) why = "STS gave no keys for the role: " + why;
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
