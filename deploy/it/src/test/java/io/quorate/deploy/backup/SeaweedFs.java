package io.quorate.deploy.backup;

import com.nimbusds.jose.JOSEException;

import io.quorate.boot.TestProvider;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.testkit.process.FreePorts;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A real S3 server on loopback, with one bucket, one key, and one role for web identities. */
final class SeaweedFs implements AutoCloseable {

    static final String BUCKET = "backups";
    static final String ROLE = "arn:aws:iam::role/backup";

    private static final String KEY_ID = "test";
    private static final String SECRET = "the-secret-of-a-test";
    private static final String USERS =
            """
            {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
              "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
            """
                    .formatted(KEY_ID, SECRET);

    private final TestProvider provider;
    private final Path directory;
    private final List<String> command = new ArrayList<>();

    /** It makes these whatever its options say, and leaves them behind when it is killed. */
    private final List<Path> sockets = new ArrayList<>();

    private final String endpoint;
    private final String httpsEndpoint;
    private final S3Client s3;
    private Process process;

    SeaweedFs(Path directory) throws IOException, JOSEException {
        // For a kvctl in this process, what AWS_EC2_METADATA_DISABLED is for one in its own.
        System.setProperty("aws.disableEc2Metadata", "true");
        this.directory = directory;
        int port = FreePorts.take();
        int httpsPort = FreePorts.take();
        httpsEndpoint = "https://127.0.0.1:" + httpsPort;
        endpoint = "http://127.0.0.1:" + port;
        String certificates = directory.resolve("certs").toString();
        InProcessKvctl.kvctl("", "cert", "dev", certificates, "s3=127.0.0.1").expect(0);
        command.add(RequiredTools.findFromConda("weed").toString());
        command.addAll(List.of("server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1"));
        command.addAll(List.of("-master.telemetry=false", "-master.peers=none"));
        command.addAll(List.of("-master.electionTimeout=500ms", "-master.volumeSizeLimitMB=256"));
        command.addAll(List.of("-volume.max=32", "-volume.minFreeSpace=0"));
        command.addAll(List.of("-s3", "-s3.port.iceberg=0", "-s3.port.https=" + httpsPort));
        command.addAll(List.of("-s3.cert.file=certs/s3/tls.crt", "-s3.key.file=certs/s3/tls.key"));
        command.add("-s3.config=" + Files.writeString(directory.resolve("users.json"), USERS));
        provider = new TestProvider();
        String roles = roles(provider.issuer());
        command.add("-s3.iam.config=" + Files.writeString(directory.resolve("roles.json"), roles));
        command.addAll(List.of("-s3.localSocket=s3.sock", "-filer.localSocket=filer.sock"));
        for (String part : List.of("master", "volume", "filer", "s3")) {
            int grpc = FreePorts.take();
            command.add("-" + part + ".port=" + (part.equals("s3") ? port : FreePorts.take()));
            command.add("-" + part + ".port.grpc=" + grpc);
            sockets.add(Path.of("/tmp/seaweedfs-" + part + "-grpc-" + grpc + ".sock"));
        }
        var key = AwsBasicCredentials.create(KEY_ID, SECRET);
        s3 =
                S3Client.builder()
                        .endpointOverride(URI.create(endpoint))
                        .forcePathStyle(true)
                        .region(Region.US_EAST_1)
                        .credentialsProvider(StaticCredentialsProvider.create(key))
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .httpClientBuilder(UrlConnectionHttpClient.builder())
                        .build();
    }

    /** The settings of its STS, which gives the role to each token of the issuer. */
    private static String roles(String issuer) {
        return """
        {"sts": {"tokenDuration": "1h", "maxSessionLength": "1h", "issuer": "test",
                 "signingKey": "%s"},
         "providers": [{"name": "pods", "type": "oidc", "enabled": true,
           "config": {"issuer": "%s", "clientId": "quorate", "jwksUri": "%2$s/keys"}}],
         "policies": [{"name": "all", "document": {"Version": "2012-10-17", "Statement": [
           {"Effect": "Allow", "Action": ["s3:*"], "Resource": ["*"]}]}}],
         "roles": [{"roleName": "backup", "roleArn": "%s", "attachedPolicies": ["all"],
           "trustPolicy": {"Version": "2012-10-17", "Statement": [{"Effect": "Allow",
             "Principal": {"Federated": "*"}, "Action": ["sts:AssumeRoleWithWebIdentity"]}]}}]}
        """
                .formatted("A".repeat(44), issuer, ROLE);
    }

    /** Starts it, also after {@link #kill}, and waits until it stores objects. */
    void start() throws IOException {
        Path log = directory.resolve("log");
        var builder = new ProcessBuilder(command).directory(directory.toFile());
        // By default a bucket gets seven volumes, of which the second waits for 15 seconds.
        builder.environment().put("WEED_MASTER_VOLUME_GROWTH_COPY_1", "1");
        builder.redirectErrorStream(true).redirectOutput(Redirect.appendTo(log.toFile()));
        process = builder.start();
        Polling.await(
                "SeaweedFS stores an object; see " + log,
                () -> {
                    if (!process.isAlive()) throw new AssertionError("it ended; see " + log);
                    try {
                        if (s3.listBuckets().buckets().isEmpty())
                            s3.createBucket(its -> its.bucket(BUCKET));
                        put("probe", "a probe");
                        return true;
                    } catch (SdkException notYet) {
                        return false;
                    }
                });
    }

    /** A token that may assume the {@link #ROLE}. */
    String webIdentity() throws JOSEException {
        return provider.sign(provider.claims("system:serviceaccount:prod:backup"));
    }

    String httpsEndpoint() {
        return httpsEndpoint;
    }

    /** What kvctl needs to reach it. TLS is left off, because it is slow in the JVMs of tests. */
    Map<String, String> variables() {
        return Map.of(
                "AWS_ENDPOINT_URL_S3",
                "",
                "AWS_ENDPOINT_URL_STS",
                "",
                "AWS_ENDPOINT_URL",
                endpoint,
                "AWS_CA_BUNDLE",
                directory.resolve("certs/s3/ca.crt").toString(),
                "AWS_ACCESS_KEY_ID",
                KEY_ID,
                "AWS_SECRET_ACCESS_KEY",
                SECRET,
                "AWS_EC2_METADATA_DISABLED",
                "true");
    }

    void put(String key, String content) {
        s3.putObject(its -> its.bucket(BUCKET).key(key), RequestBody.fromString(content));
    }

    List<String> keys(String prefix) {
        var found = s3.listObjectsV2(its -> its.bucket(BUCKET).prefix(prefix)).contents();
        return found.stream().map(S3Object::key).sorted().toList();
    }

    /** Whether an upload in parts has begun and not ended. */
    boolean hasOpenUpload() {
        return !s3.listMultipartUploads(its -> its.bucket(BUCKET)).uploads().isEmpty();
    }

    /** Sends SIGKILL, and waits for the end. */
    void kill() {
        if (process != null) process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() throws IOException {
        kill();
        s3.close();
        provider.close();
        for (Path socket : sockets) Files.deleteIfExists(socket);
    }
}
