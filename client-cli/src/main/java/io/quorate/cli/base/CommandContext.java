package io.quorate.cli.base;

import io.quorate.cli.output.Streams;

import picocli.CommandLine.Mixin;

/** The top-level command, which holds what all its subcommands share. */
public abstract class CommandContext {

    @Mixin protected GlobalOptions globals;

    protected final Streams streams;
    final Interruption interruption;
    final Clients clients;

    protected CommandContext(Streams streams, Interruption interruption, Clients clients) {
        this.streams = streams;
        this.interruption = interruption;
        this.clients = clients;
    }
}
