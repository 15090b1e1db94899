package io.quorate.cli.cert;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.List;

@Command(
        name = "node",
        description = "Makes certificates for nodes, signed by the CA in DIR.",
        footer = {"", "Example:", "  kvctl cert node certs n4=10.0.0.4,db.example.com"})
final class CertNodeCommand extends AddCommand {

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "ID=HOST", description = NODES)
    private List<String> nodes;

    @Override
    List<Subject> subjects() {
        return nodes.stream().<Subject>map(Subject.Node::parse).toList();
    }
}
