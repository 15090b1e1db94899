package io.quorate.cli.move;

import io.quorate.cli.base.SecretFiles;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.move.source.EtcdAccess;
import io.quorate.client.HostPort;
import io.quorate.client.Tls;
import io.quorate.wire.Address;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

import java.nio.file.Path;
import java.util.Optional;

/** How an import reaches a running etcd. The options are named after those of etcdctl. */
final class EtcdOptions {

    @Option(
            names = "--from-etcd",
            paramLabel = "HOST:PORT",
            converter = UrlConverter.class,
            description =
                    "Copy a running etcd at one revision, with the times of its leases."
                            + " https://HOST:PORT connects with TLS.")
    private Optional<Url> url;

    @Option(
            names = "--etcd-cacert",
            paramLabel = "FILE",
            description = "Connect to etcd with TLS, and trust these CAs. Default: the public ones")
    private Optional<Path> ca;

    @Option(
            names = "--etcd-cert",
            paramLabel = "FILE",
            description = "Show etcd this certificate. Needs --etcd-key and --etcd-cacert.")
    private Optional<Path> certificate;

    @Option(names = "--etcd-key", paramLabel = "FILE", description = "The key of --etcd-cert.")
    private Optional<Path> key;

    @Option(names = "--etcd-user", paramLabel = "NAME", description = "Sign in to etcd as NAME.")
    private Optional<String> user;

    @Option(
            names = "--etcd-password-file",
            paramLabel = "FILE",
            description = "Holds the password of --etcd-user.")
    private Optional<Path> passwordFile;

    record Url(boolean isHttps, HostPort address) {}

    /** Parses HOST:PORT, also with {@code http://} or {@code https://} as etcdctl allows. */
    static final class UrlConverter implements ITypeConverter<Url> {
        @Override
        public Url convert(String text) {
            try {
                var address = HostPort.parse(text.replaceAll("^https?://|/$", ""));
                return new Url(text.startsWith("https://"), address);
            } catch (IllegalArgumentException wrong) {
                throw new TypeConversionException(wrong.getMessage());
            }
        }
    }

    /**
     * Checks the options, reads the files that they name, and returns the settings for connecting
     * to etcd. Empty if {@code --from-etcd} is not given.
     */
    Optional<EtcdAccess> access(Subcommand command) {
        if (url.isEmpty()) {
            command.rejectOptions(
                    "without --from-etcd",
                    "--etcd-cacert",
                    "--etcd-cert",
                    "--etcd-key",
                    "--etcd-user",
                    "--etcd-password-file");
            return Optional.empty();
        }
        return Optional.of(command.orUsageError(() -> accessTo(url.get().address())));
    }

    private EtcdAccess accessTo(HostPort address) {
        Optional<Tls> tls = tls();
        require(
                user.isEmpty() || tls.isPresent() || isLoopback(address),
                "kvctl sends a password in plain text only to loopback: give --etcd-cacert");
        return new EtcdAccess(address, tls, user());
    }

    private static boolean isLoopback(HostPort address) {
        return new Address(address.host().replaceAll("^\\[|]$", ""), address.port()).isLoopback();
    }

    private Optional<Tls> tls() {
        if (certificate.isPresent() || key.isPresent()) {
            require(
                    certificate.isPresent() && key.isPresent() && ca.isPresent(),
                    "give --etcd-cert, --etcd-key and --etcd-cacert together");
            SecretFiles.checkIsPrivate(key.get());
            return Optional.of(Tls.fromFiles(ca.get(), certificate.get(), key.get()));
        }
        if (ca.isPresent()) return ca.map(Tls::fromFiles);
        return url.filter(Url::isHttps).map(_ -> Tls.fromSystem());
    }

    private Optional<EtcdAccess.User> user() {
        require(
                user.filter(name -> name.contains(":")).isEmpty(),
                "--etcd-user takes only the name, because others can see a command line");
        require(
                user.isPresent() == passwordFile.isPresent(),
                "give --etcd-user and --etcd-password-file together");
        return user.map(
                name -> new EtcdAccess.User(name, SecretFiles.password(passwordFile.get())));
    }

    private static void require(boolean holds, String problem) {
        if (!holds) throw new IllegalArgumentException(problem);
    }
}
