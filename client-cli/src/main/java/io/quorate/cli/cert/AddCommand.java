package io.quorate.cli.cert;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;

/** A command that issues certificates from an existing CA. */
abstract class AddCommand extends IssueCommand {

    @Option(names = "--force", description = "Replace a certificate and its key, to renew them.")
    private boolean replaces;

    @Override
    final void prepare(CertificateDirectory directory, List<Subject> subjects) throws IOException {
        if (replaces) return;
        for (Subject subject : subjects) directory.checkLacks(subject, "--force replaces it");
    }
}
