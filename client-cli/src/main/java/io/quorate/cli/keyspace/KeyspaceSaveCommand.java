package io.quorate.cli.keyspace;

import io.quorate.cli.backup.PrivateFiles;
import io.quorate.cli.backup.SavedKeyspaceFormatter;
import io.quorate.cli.base.TempFileName;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Json;
import io.quorate.client.Keyspaces;
import io.quorate.client.KvClient;
import io.quorate.client.SavedKeyspace;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;

@Command(
        name = "save",
        description = "Saves one keyspace to a file, with its revisions and leases.",
        footer = {
            "",
            "FILE has the keys of one moment, without history, users or roles. Writes go on",
            "meanwhile. FILE must not exist, and only you can read it. 'kvctl snapshot status'",
            "checks it. --timeout limits each request, not the whole command.",
            "",
            "Examples:",
            "  kvctl keyspace save shop shop.qs",
            "  kvctl keyspace save shop - | gzip > shop.qs.gz"
        })
final class KeyspaceSaveCommand extends NamedKeyspaceCommand {

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "The file to write, or '-' for standard output.")
    private Path file;

    @Override
    protected int run(KvClient client) throws IOException {
        boolean isStream = file.toString().equals("-");
        if (isStream && streams().outIsTerminal())
            throw usageError("a backup is not text: send it to a file or a pipe");
        if (!isStream && Files.exists(file, LinkOption.NOFOLLOW_LINKS))
            return refuse("FILE_EXISTS", "the file " + file + " exists already");
        Keyspaces keyspaces = client.keyspaces();
        if (keyspaces.describe(name).keyspace().ring().isPresent()) {
            return refuse(
                    "INVALID",
                    name
                            + " is a quorum keyspace, which has no revisions:"
                            + " use 'kvctl export --keyspace "
                            + name
                            + "'");
        }
        if (isStream) {
            streams().error(report(keyspaces.save(name, streams().out())));
            return ExitCode.DONE;
        }
        try {
            streams().line(report(writeFile(keyspaces)));
            return ExitCode.DONE;
        } catch (FileAlreadyExistsException another) {
            return refuse(
                    "FILE_EXISTS", "another process has created the file " + file + " meanwhile");
        }
    }

    private SavedKeyspace writeFile(Keyspaces keyspaces) throws IOException {
        Path temp = TempFileName.of(file);
        try {
            PrivateFiles.createFile(temp);
        } catch (IOException nowhere) {
            String why = file + " cannot be created: " + FileErrors.reason(nowhere);
            throw new IOException(why + "; nothing was saved", nowhere);
        }
        var saved = new AtomicReference<SavedKeyspace>();
        PrivateFiles.saveAs(file, temp, out -> saved.set(keyspaces.save(name, out)));
        return saved.get();
    }

    private String report(SavedKeyspace saved) {
        if (wantsJson()) return Json.of(json -> SavedKeyspaceFormatter.fields(json, file, saved));
        return "saved " + SavedKeyspaceFormatter.words(saved);
    }
}
