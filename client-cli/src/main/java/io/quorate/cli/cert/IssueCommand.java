package io.quorate.cli.cert;

import io.quorate.cli.base.KvctlCommand;
import io.quorate.cli.base.SharedOption;
import io.quorate.cli.output.ExitCode;

import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A command that issues certificates. It writes nothing before it has checked all names. */
abstract class IssueCommand extends KvctlCommand {

    /** The default cluster name, the same as kvd's. */
    static final String CLUSTER = "quorate";

    static final String NODES =
            "A node's id, and the host names and addresses by which clients reach it, with commas"
                    + " between them. Also name a load balancer.";

    private static final int DAYS_MAX = 3650;

    @Parameters(index = "0", paramLabel = "DIR", description = "The directory of the CA.")
    private Path path;

    @Option(
            names = "--cluster-name",
            paramLabel = "NAME",
            description = "As kvd's --cluster-name. Default: that of the CA, or " + CLUSTER)
    Optional<String> cluster;

    @Option(
            names = "--days",
            paramLabel = "N",
            description = "How long the certificates are valid. Default: ${DEFAULT-VALUE}")
    private int days = 365;

    /** The nodes and users to certify. An invalid name is an {@link IllegalArgumentException}. */
    abstract List<Subject> subjects();

    /**
     * Throws if the command would overwrite an existing file without {@code --force}. In a command
     * that sets up a new certificate authority, this method also creates the authority.
     */
    abstract void prepare(CertificateDirectory directory, List<Subject> subjects)
            throws IOException, GeneralSecurityException;

    @Override
    public final Set<SharedOption> uses() {
        return EnumSet.of(SharedOption.OUTPUT);
    }

    @Override
    public final Integer call() throws IOException {
        List<String> written;
        try {
            written = issue(orUsageError(this::checkedSubjects));
        } catch (GeneralSecurityException failed) {
            throw new IOException(path + ": " + failed.getMessage(), failed);
        }
        if (wantsJson()) return printJson(json -> json.field("directories", written));
        for (String directory : written) streams().line("wrote " + directory);
        return ExitCode.DONE;
    }

    private List<Subject> checkedSubjects() {
        if (days < 1 || days > DAYS_MAX) throw usageError("--days is from 1 to " + DAYS_MAX);
        cluster.ifPresent(Subject::checked);
        List<Subject> subjects = subjects();
        Set<String> taken = new HashSet<>(CertificateDirectory.OWN_FILES);
        for (Subject subject : subjects) {
            if (!taken.add(subject.name()))
                throw usageError("the name '" + subject.name() + "' is taken");
        }
        return subjects;
    }

    private List<String> issue(List<Subject> subjects)
            throws IOException, GeneralSecurityException {
        var directory = new CertificateDirectory(path);
        prepare(directory, subjects);
        var authority = new CertificateAuthority(directory.readAuthority());
        String name = cluster.or(authority::cluster).orElse(CLUSTER);
        List<String> written = new ArrayList<>();
        for (Subject subject : subjects) {
            var credential = authority.issue(subject, name, Duration.ofDays(days));
            written.add(directory.write(subject, credential).toString());
        }
        return written;
    }
}
