package io.quorate.cli;

import io.quorate.cli.base.SharedOption;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.wire.BuildCommit;

import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/** Prints the version. {@code kvctl version} alone answers before picocli and gRPC are loaded. */
@Command(
        name = "version",
        description = "Prints the version of this kvctl.",
        footer = {"", "'kvctl status' shows the versions of the members."})
final class VersionCommand implements Callable<Integer>, SharedOption.User {

    @ParentCommand private Kvctl kvctl;

    static boolean isAskedBy(String[] args) {
        return args.length == 1 && (args[0].equals("version") || args[0].equals("--version"));
    }

    static String version() {
        String packaged = VersionCommand.class.getPackage().getImplementationVersion();
        return Optional.ofNullable(packaged).orElse("unpackaged");
    }

    /** The commit goes to standard error, because scripts parse the line on standard output. */
    static void print(Streams streams) throws Streams.BrokenStream {
        streams.line("kvctl " + version());
        streams.flush();
        BuildCommit.current().ifPresent(hash -> streams.err().println("commit " + hash));
    }

    @Override
    public Set<SharedOption> uses() {
        return EnumSet.of(SharedOption.OUTPUT);
    }

    @Override
    public Integer call() throws Streams.BrokenStream {
        if (kvctl.globals().json()) {
            var json = new Json().object().field("name", "kvctl").field("version", version());
            BuildCommit.current().ifPresent(hash -> json.field("build_commit", hash));
            kvctl.streams().line(json.end().toString());
        } else {
            print(kvctl.streams());
        }
        return ExitCode.DONE;
    }
}
