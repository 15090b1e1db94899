package io.quorate.cli.cert;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.stream.Stream;

@Command(
        name = "dev",
        description = "Makes a new CA, and certificates for some nodes and for the user 'root'.",
        footer = {"", "Example:", "  kvctl cert dev certs n1=localhost,127.0.0.1"})
final class CertDevCommand extends IssueCommand {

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
        for (Subject subject : subjects) directory.checkLacks(subject, "choose another directory");
        directory.writeAuthority(CertificateAuthority.selfSigned(cluster().orElse(CLUSTER)));
    }
}
