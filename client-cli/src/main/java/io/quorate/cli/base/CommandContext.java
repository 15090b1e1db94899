package io.quorate.cli.base;

import io.quorate.cli.output.Streams;

/** What a subcommand gets from the kvctl that runs it. The top-level command implements it. */
public interface CommandContext {

    /** The options that all commands share. */
    GlobalOptions globals();

    /** Standard input, output and error, and the environment. */
    Streams streams();

    /** Opens and closes the command's client. */
    Clients clients();

    /** Handles Ctrl-C while the command runs. */
    Interruption interruption();
}
