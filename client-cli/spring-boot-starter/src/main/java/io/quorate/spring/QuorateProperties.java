package io.quorate.spring;

import io.quorate.client.Credentials;
import io.quorate.client.KvClient;
import io.quorate.client.RequestOptions;
import io.quorate.client.Tls;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings under {@code quorate}. An empty text is like one that is not set, so that a profile
 * can take a setting back. Paths are texts, because Spring would look for a {@code Path} on the
 * class path too. Spring passes null for a timeout that is not set.
 */
@ConfigurationProperties(QuorateProperties.PREFIX)
record QuorateProperties(
        @DefaultValue List<String> endpoints,
        @DefaultValue("") String keyspace,
        Duration timeout,
        @DefaultValue("") String tlsDirectory,
        @DefaultValue("") String user,
        @DefaultValue("") String password,
        @DefaultValue("") String passwordFile,
        @DefaultValue("") String apiKeyFile) {

    static final String PREFIX = "quorate";

    /** A builder with the endpoints, TLS and credentials. */
    KvClient.Builder clientBuilder() {
        require(!endpoints.isEmpty(), "set quorate.endpoints to the members' host:port addresses");
        KvClient.Builder builder = KvClient.builder().endpoints(endpoints);
        if (!tlsDirectory.isEmpty()) builder.tls(Tls.fromDirectory(Path.of(tlsDirectory)));
        credentials().ifPresent(builder::credentials);
        return builder;
    }

    RequestOptions options() {
        RequestOptions options = RequestOptions.defaults();
        if (!keyspace.isEmpty()) options = options.withKeyspace(keyspace);
        return timeout == null ? options : options.withTimeout(timeout);
    }

    private Optional<Credentials> credentials() {
        require(
                Stream.of(password, passwordFile, apiKeyFile).filter(its -> !its.isEmpty()).count()
                        <= 1,
                "set only one of quorate.password, quorate.password-file and quorate.api-key-file");
        require(
                user.isEmpty() == (password.isEmpty() && passwordFile.isEmpty()),
                "quorate.user goes together with quorate.password or quorate.password-file");
        if (!apiKeyFile.isEmpty()) return Optional.of(Credentials.tokenFile(Path.of(apiKeyFile)));
        if (user.isEmpty()) return Optional.empty();
        return Optional.of(
                password.isEmpty()
                        ? Credentials.passwordFile(user, Path.of(passwordFile))
                        : Credentials.password(user, password));
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) throw new IllegalArgumentException(otherwise);
    }

    /** Leaves the password out. */
    @Override
    public String toString() {
        return "Quorate at " + endpoints;
    }
}
