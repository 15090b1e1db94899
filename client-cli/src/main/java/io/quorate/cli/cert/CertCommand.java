package io.quorate.cli.cert;

import io.quorate.cli.base.CommandGroup;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.stream.Stream;

@Command(
        name = "cert",
        description = "Makes certificates for TLS, for development and tests.",
        subcommands = {CertCommand.Dev.class, CertCommand.Node.class, CertCommand.User.class},
        footer = {
            "",
            "DIR holds the certificate authority (CA): ca.crt, and ca.key, with which anybody can",
            "become any node or user. Each node and each user gets a directory in DIR with",
            "tls.crt, tls.key and ca.crt. Give that to --tls-dir of kvd or kvctl.",
            "",
            "Examples:",
            "  kvctl cert dev certs n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3",
            "  kvctl cert node certs n4=10.0.0.4,db.example.com   add a node",
            "  kvctl cert user certs app                          add a user",
            "  kvctl cert user --force certs app                  renew its certificate",
            "  kvctl --tls-dir certs/root status"
        })
public final class CertCommand extends CommandGroup {

    @Command(
            name = "dev",
            description =
                    "Makes a new CA, and certificates for some nodes and for the user 'root'.",
            footer = {"", "Example:", "  kvctl cert dev certs n1=localhost,127.0.0.1"})
    static final class Dev extends IssueCommand {

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "ID=HOST", description = NODES)
        private List<String> nodes;

        @Override
        List<Subject> subjects() {
            return Stream.<Subject>concat(
                            nodes.stream().map(Subject.Node::parse),
                            Stream.of(new Subject.User("root")))
                    .toList();
        }

        @Override
        void prepare(CertificateDirectory directory, List<Subject> subjects)
                throws IOException, GeneralSecurityException {
            directory.checkHasNoAuthority();
            for (Subject subject : subjects)
                directory.checkLacks(subject, "choose another directory");
            directory.writeAuthority(CertificateAuthority.selfSigned(cluster.orElse(CLUSTER)));
        }
    }

    abstract static class FromExistingCa extends IssueCommand {

        @Option(
                names = "--force",
                description = "Replace a certificate and its key, to renew them.")
        private boolean replaces;

        @Override
        final void prepare(CertificateDirectory directory, List<Subject> subjects)
                throws IOException {
            if (replaces) return;
            for (Subject subject : subjects) directory.checkLacks(subject, "--force replaces it");
        }
    }

    @Command(
            name = "node",
            description = "Makes certificates for nodes, signed by the CA in DIR.",
            footer = {"", "Example:", "  kvctl cert node certs n4=10.0.0.4,db.example.com"})
    static final class Node extends FromExistingCa {

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "ID=HOST", description = NODES)
        private List<String> nodes;

        @Override
        List<Subject> subjects() {
            return nodes.stream().<Subject>map(Subject.Node::parse).toList();
        }
    }

    @Command(
            name = "user",
            description = "Makes certificates for users, signed by the CA in DIR.",
            footer = {"", "Example:", "  kvctl cert user certs app"})
    static final class User extends FromExistingCa {

        @Parameters(index = "1..*", arity = "1..*", paramLabel = "NAME", description = "The users.")
        private List<String> users;

        @Override
        List<Subject> subjects() {
            return users.stream().<Subject>map(Subject.User::parse).toList();
        }
    }
}
