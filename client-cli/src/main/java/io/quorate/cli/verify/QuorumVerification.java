package io.quorate.cli.verify;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ErrorMessages;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.ProgressLine;
import io.quorate.cli.output.Streams;
import io.quorate.client.KvClient;
import io.quorate.verify.Anomaly;

import java.io.IOException;
import java.util.Locale;

/** {@code kvctl verify --model quorum}. */
final class QuorumVerification {

    private QuorumVerification() {}

    /** Returns the exit code. */
    static int run(
            Subcommand command, KvClient client, WorkloadRun.Settings settings, Streams streams)
            throws IOException {
        String keyspace = String.join("-", settings.prefix().split("/"));
        var run = new QuorumWorkloadRun(client, keyspace, settings);
        command.interruption()
                .onInterrupt(
                        run::stop, command.globals().timeout().plus(VerifyCommand.CHECK_TIMEOUT));
        VerdictPrinter verdicts;
        try (var _ = ProgressLine.show(streams, "verify", run::soFar)) {
            verdicts = new VerdictPrinter(run.run(), Anomaly::operations);
        } finally {
            if (run.leftBehind().isPresent()) {
                streams.err()
                        .printf(
                                "kvctl verify: %s; run 'kvctl keyspace delete %s'.%n",
                                ErrorMessages.cause(run.leftBehind().get()), keyspace);
            }
        }
        if (command.wantsJson()) {
            var json =
                    new Json()
                            .object()
                            .field("holds", verdicts.exitCode() == ExitCode.DONE)
                            .field("model", settings.model().toString())
                            .field("seed", settings.seed())
                            .field("recorded", run.soFar())
                            .field("failed", run.failures());
            verdicts.checks(json);
            streams.line(json.end().toString());
        } else {
            streams.line(
                    String.format(
                            Locale.ROOT,
                            "%d operations by %d clients at %d members, and %d failures; seed %d%n",
                            run.soFar(),
                            settings.clients(),
                            settings.addresses().size(),
                            run.failures(),
                            settings.seed()));
            verdicts.print(streams);
        }
        return verdicts.exitCode();
    }
}
