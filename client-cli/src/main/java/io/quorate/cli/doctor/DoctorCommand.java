package io.quorate.cli.doctor;

import io.quorate.cli.backup.StoredBackups;
import io.quorate.cli.base.DirectoryReportFile;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.client.KvClient;
import io.quorate.v1.DirectoryReport;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

@Command(
        name = "doctor",
        description = "Says what is wrong, what that costs, and the next command.",
        footer = {
            "",
            "kvctl asks every member that it can reach, and changes nothing. It needs no leader,",
            "and only the right observe. A member that does not answer never counts as gone",
            "unless --gone names it. Take the first step, and run the command again, until it",
            "finds no fault. The exit code is 0 without a fault, and 1 with one.",
            "",
            "Examples:",
            "  kvctl doctor",
            "  kvctl doctor --gone n1,n2 --backups s3://backups/prod",
            "  kvctl doctor --inspected n3.report"
        })
public final class DoctorCommand extends Subcommand {

    private static final List<String> CREDENTIALS =
            List.of("--context", "--tls-dir", "--user", "--password-file", "--key-file");

    @Option(
            names = "--gone",
            paramLabel = "A,B",
            hideParamSyntax = true,
            split = ",",
            description =
                    "The members whose machines or disks are gone for good. Keep naming"
                            + " them until no fault is left, or until a restore.")
    private List<String> gone = new ArrayList<>();

    @Option(
            names = "--backups",
            paramLabel = "DEST",
            description =
                    "Also say what a restore from this directory or s3://BUCKET/PREFIX would keep.")
    private Optional<String> backups = Optional.empty();

    @Option(
            names = "--inspected",
            paramLabel = "FILE",
            description =
                    "The report of 'kvd --inspect' on a member that does not start. May"
                            + " be repeated.")
    private List<Path> inspected = new ArrayList<>();

    @Override
    protected int run(KvClient client) throws IOException {
        rejectEmpty("--gone", gone);
        if (gone.contains("")) throw usageError("--gone has an empty name");
        List<DirectoryReport> reports = new ArrayList<>();
        for (Path file : inspected) reports.add(DirectoryReportFile.read(file));
        Optional<Facts.Backups> stored = listBackups();
        Facts asked = FactCollector.collect(client, globals().endpoints(), globals().timeout());
        var facts =
                new Facts(
                        asked.time(),
                        asked.endpoints(),
                        asked.answers(),
                        asked.failures(),
                        new TreeSet<>(gone),
                        reports,
                        inspected,
                        stored);
        Optional<String> refusal = InputCheck.whyRefused(facts);
        if (refusal.isPresent()) throw usageError(refusal.get());
        Diagnosis diagnosis = Diagnosis.of(facts);
        var actions = new ActionFormatter(credentials(), diagnosis.cluster().status.getEngine());
        if (wantsJson()) printJson(json -> new DiagnosisJson(json, actions).write(diagnosis));
        else for (String line : DiagnosisText.lines(diagnosis, actions)) streams().line(line);
        return diagnosis.isHealthy() ? ExitCode.DONE : ExitCode.NOT_FOUND_OR_REFUSED;
    }

    private Optional<Facts.Backups> listBackups() throws IOException {
        if (backups.isEmpty()) return Optional.empty();
        String destination = backups.get();
        return Optional.of(
                new Facts.Backups(
                        destination,
                        orUsageError(
                                () -> StoredBackups.at(destination, streams().environment()))));
    }

    /**
     * The authentication options of this command line, with their values. They are safe to print:
     * the values are names and paths, never secrets.
     */
    private List<String> credentials() {
        List<String> words = new ArrayList<>();
        for (String option : CREDENTIALS) {
            Stream.of(spec(), spec().parent())
                    .map(command -> command.commandLine().getParseResult())
                    .filter(parsed -> parsed.hasMatchedOption(option))
                    .findFirst()
                    .ifPresent(parsed ->
                            Collections.addAll(
                                    words,
                                    option,
                                    parsed.matchedOption(option).originalStringValues().getLast()));
        }
        return words;
    }
}
