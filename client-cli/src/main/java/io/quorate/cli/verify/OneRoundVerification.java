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

/** {@code kvctl verify} with a model that makes keyspaces of its own, and runs for one round. */
final class OneRoundVerification {

    private OneRoundVerification() {}

    /** Runs the workload, prints the verdicts, and returns the exit code. */
    static int run(
            Subcommand command, KvClient client, WorkloadRun.Settings settings, Streams streams)
            throws IOException {
        String keyspace = String.join("-", settings.prefix().split("/"));
        OneRoundRun run =
                settings.model() == Model.QUORUM
                        ? new QuorumWorkloadRun(client, keyspace, settings)
                        : new TxnWorkloadRun(client, keyspace, settings);
        command.interruption()
                .onInterrupt(
                        run::stop, command.globals().timeout().plus(VerifyCommand.CHECK_TIMEOUT));
        VerdictPrinter verdicts;
        try (var _ = ProgressLine.show(streams, "verify", run::soFar)) {
            verdicts = new VerdictPrinter(run.run(), Anomaly::operations);
        } finally {
            for (var left : run.leftBehind().entrySet())
                streams.err()
                        .printf(
                                "kvctl verify: %s; run 'kvctl keyspace delete %s'.%n",
                                ErrorMessages.cause(left.getValue()), left.getKey());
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
