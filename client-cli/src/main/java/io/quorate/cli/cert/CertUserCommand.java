package io.quorate.cli.cert;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.List;

@Command(
        name = "user",
        description = "Makes certificates for users, signed by the CA in DIR.",
        footer = {"", "Example:", "  kvctl cert user certs app"})
final class CertUserCommand extends AddCommand {

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "NAME", description = "The users.")
    private List<String> users;

    @Override
    List<Subject> subjects() {
        return users.stream().<Subject>map(Subject.User::parse).toList();
    }
}
