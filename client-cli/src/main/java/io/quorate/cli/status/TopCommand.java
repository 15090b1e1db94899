package io.quorate.cli.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;

@Command(
        name = "top",
        description = "Shows the status of all members, refreshed every second.",
        footer = {
            "",
            "On a terminal, kvctl refreshes the table until Ctrl-C. Elsewhere it prints the table",
            "once. With '-o json' it prints one line for each refresh. This works without a",
            "majority, too.",
            "",
            "ENTRIES/S is how many log entries a member has applied per second since the last",
            "refresh. ANSWER is how long the member took to send its status. 'kvctl status --help'",
            "explains the other columns.",
            "",
            "If there are several groups, a second table shows those without a leader and the",
            "busiest. The first one is about group 1.",
            "",
            "Examples:",
            "  kvctl top",
            "  kvctl top --interval 500ms",
            "  kvctl top -o json --count 10"
        })
public final class TopCommand extends Subcommand {

    /** The shortest refresh interval. More frequent requests would keep the members busy. */
    private static final Duration INTERVAL_MIN = Duration.ofMillis(100);

    private static final String HOME_AND_CLEAR = "\u001b[H\u001b[J";

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            defaultValue = "1s",
            description =
                    "The time between two refreshes, at least 100ms. Default: ${DEFAULT-VALUE}")
    private Duration interval;

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "End after N refreshes. Default: 0, which means no end")
    private long count;

    @Override
    protected int run(KvClient client) throws IOException {
        if (interval.compareTo(INTERVAL_MIN) < 0)
            throw usageError("--interval must be at least 100ms");
        if (count < 0) throw usageError("--count must be 0 or more, not " + count);
        // Do nothing on Ctrl-C: the current refresh finishes, and then the loop below ends.
        interruption().onInterrupt(() -> {});
        long left = refreshes();
        MemberStatuses cluster = MemberStatuses.fetch(client, globals().endpoints());
        TopView view = TopView.first(cluster, GroupView.fetch(client, cluster), System.nanoTime());
        while (!interruption().await(interval)) {
            cluster = MemberStatuses.fetch(client, globals().endpoints());
            view = view.next(cluster, GroupView.fetch(client, cluster), System.nanoTime());
            show(view);
            if (--left == 0) break;
        }
        return view.cluster().anyResponded() ? ExitCode.DONE : ExitCode.UNREACHABLE;
    }

    private long refreshes() {
        if (count > 0) return count;
        return wantsJson() || streams().outIsTerminal() ? Long.MAX_VALUE : 1;
    }

    private void show(TopView view) throws IOException {
        if (wantsJson()) {
            printJson(view::fields);
        } else {
            if (streams().outIsTerminal()) streams().write(HOME_AND_CLEAR.getBytes(UTF_8));
            view.print(streams());
        }
        streams().flush();
    }
}
