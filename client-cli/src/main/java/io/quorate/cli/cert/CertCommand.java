package io.quorate.cli.cert;

import io.quorate.cli.base.CommandGroup;

import picocli.CommandLine.Command;

@Command(
        name = "cert",
        synopsisSubcommandLabel = "COMMAND",
        description = "Makes certificates for TLS, for development and tests.",
        subcommands = {CertDevCommand.class, CertNodeCommand.class, CertUserCommand.class},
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
public final class CertCommand extends CommandGroup {}
