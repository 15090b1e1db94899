package io.quorate.cli.base;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

import java.util.concurrent.Callable;

/** A command that only groups others under one word. */
public abstract class CommandGroup implements Callable<Integer> {

    @Spec private CommandSpec spec;

    @ParentCommand private CommandContext context;

    /** The context for the commands of this group. */
    public final CommandContext context() {
        return context;
    }

    @Override
    public final Integer call() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }
}
