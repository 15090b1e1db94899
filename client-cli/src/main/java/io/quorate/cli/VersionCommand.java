package io.quorate.cli;

import io.quorate.cli.base.KvctlCommand;
import io.quorate.cli.base.SharedOption;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.wire.BuildCommit;

import picocli.CommandLine.Command;

import java.io.IOException;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Prints the version. For a plain {@code kvctl version}, {@code Kvctl} calls {@code printText}
 * directly, so that neither picocli nor gRPC is loaded.
 */
@Command(
        name = "version",
        description = "Prints the version of this kvctl.",
        footer = {"", "'kvctl status' shows the versions of the members."})
final class VersionCommand extends KvctlCommand {

    static boolean isAskedBy(String[] args) {
        return args.length == 1 && (args[0].equals("version") || args[0].equals("--version"));
    }

    static String version() {
        String packaged = VersionCommand.class.getPackage().getImplementationVersion();
        return Optional.ofNullable(packaged).orElse("unpackaged");
    }

    /** Prints the version. The Git commit goes to stderr, because scripts parse stdout. */
    static int printText(Streams streams) throws Streams.BrokenStream {
        streams.line("kvctl " + version());
        streams.flush();
        BuildCommit.current().ifPresent(hash -> streams.error("commit " + hash));
        return ExitCode.DONE;
    }

    @Override
    public Set<SharedOption> uses() {
        return EnumSet.of(SharedOption.OUTPUT);
    }

    @Override
    public Integer call() throws IOException {
        return wantsJson() ? printJson(VersionCommand::fields) : printText(streams());
    }

    private static void fields(Json json) {
        json.field("name", "kvctl").field("version", version());
        BuildCommit.current().ifPresent(hash -> json.field("build_commit", hash));
    }
}
