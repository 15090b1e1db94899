package io.quorate.cli.standby;

import io.quorate.cli.output.ErrorMessages;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.output.Table;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Standby;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

@Command(
        name = "promote",
        description = "Makes a standby site go on alone, because the primary site is gone.",
        footer = {
            "",
            "It first says what may be lost: the writes within the lag, and all keys of quorum",
            "keyspaces. It needs a majority of the site, and removes all other members.",
            "If it is interrupted, repeat it. Give --endpoints in the standby site.",
            "",
            "Examples:",
            "  kvctl standby promote west --dry-run",
            "  kvctl standby promote west --confirm"
        })
final class StandbyPromoteCommand extends SiteChangeCommand {

    private static final int ANSWER_CHARACTERS_MAX = 80;

    @Option(names = "--dry-run", description = "Only say what may be lost.")
    private boolean isDryRun;

    @Option(
            names = "--allow-torn",
            description =
                    "Go on although only parts of some transactions across groups would stay.")
    private boolean allowsTorn;

    @Option(
            names = "--confirm",
            description = "Say what may be lost, and go on only if the answer is yes.")
    private boolean asks;

    @Override
    protected int run(KvClient client, Streams streams) throws IOException {
        if (isDryRun) rejectOptions("with --dry-run", "--allow-torn", "--confirm");
        if (wantsJson()) rejectOptions("with -o json", "--confirm");
        if (streams.in() instanceof Streams.NoInput) rejectOptions("in the shell", "--confirm");
        Standby.Status status = client.standby().status();
        Standby.Member coordinator = coordinator(status);
        Duration timeout =
                CHANGE_TIMEOUT
                        .plus(status.timeout().orElse(Duration.ZERO))
                        .plus(globals().timeout());
        Standby withLongTimeout = client.with(client.options().withTimeout(timeout)).standby();
        Standby.PromotionReport plan =
                withLongTimeout.promoteWithReport(site, coordinator, Standby.Mode.DRY_RUN);
        if (!wantsJson()) describe(plan, status, streams);
        if (isDryRun) {
            if (wantsJson()) streams.line(json(plan, status, false));
            return ExitCode.DONE;
        }
        if (asks && !plan.promotion().lags().isEmpty() && !isConfirmed(streams)) {
            streams.err().println("kvctl standby promote: not confirmed; nothing was changed.");
            return ExitCode.NOT_FOUND_OR_REFUSED;
        }

        Standby.PromotionReport done;
        try {
            done =
                    withLongTimeout.promoteWithReport(
                            site,
                            coordinator,
                            allowsTorn ? Standby.Mode.ALLOW_TORN : Standby.Mode.WHOLE);
        } catch (KvException why) {
            if (why.reason() == Reason.UNFIT_CHANGE || ErrorMessages.isDenial(why)) throw why;
            return interrupted(why, streams);
        }
        boolean isAsDescribed =
                done.promotion().voters().equals(plan.promotion().voters())
                        && done.promotion().tornKeyspaces().equals(plan.promotion().tornKeyspaces())
                        && done.lastRevisions().equals(plan.lastRevisions());
        if (!wantsJson() && !isAsDescribed) describe(done, status, streams);
        long epoch = done.promotion().epoch();
        if (awaitPrimary(() -> client.standby().status(coordinator), epoch, streams).isEmpty())
            return ExitCode.UNREACHABLE;
        streams.line(
                wantsJson()
                        ? json(done, status, true)
                        : site + " is the primary site, in epoch " + epoch);
        return ExitCode.DONE;
    }

    private boolean isConfirmed(Streams streams) throws IOException {
        streams.err().print("Promote " + site + "? Type yes: ");
        streams.err().flush();
        var answer = new StringBuilder();
        for (int next = streams.in().read();
                next >= 0 && next != '\n';
                next = streams.in().read()) {
            if (answer.length() == ANSWER_CHARACTERS_MAX) return false;
            answer.append((char) next);
        }
        return answer.toString().strip().equalsIgnoreCase("yes");
    }

    private int interrupted(KvException why, Streams streams) {
        String facts = ErrorMessages.cause(why) + "; members may be frozen: repeat the command";
        streams.err()
                .println(
                        wantsJson()
                                ? ErrorMessages.partlyJson("standby promote", why, facts)
                                : "kvctl standby promote: " + facts + ".");
        return ExitCode.OUTCOME_UNKNOWN;
    }

    /**
     * Picks the member that coordinates the promotion: a live member of the site, preferably the
     * one that reported the status. If the site has none, picks the reporting member anyway, which
     * then refuses a wrong site.
     */
    private Standby.Member coordinator(Standby.Status status) {
        String asked = status.header().node();
        Comparator<Standby.Member> askedFirst =
                Comparator.comparing(member -> !member.id().equals(asked));
        Stream<Standby.Member> ofSite =
                status.site(site).stream()
                        .flatMap(its -> its.members().stream())
                        .filter(member -> member.state() != Standby.State.DOWN);
        return ofSite.min(askedFirst)
                .orElseGet(
                        () ->
                                new Standby.Member(
                                        asked, globals().endpoints().getFirst(), Standby.State.UP));
    }

    private void describe(Standby.PromotionReport report, Standby.Status status, Streams streams)
            throws IOException {
        Standby.Promotion plan = report.promotion();
        if (plan.lags().isEmpty()) {
            streams.line(site + " was promoted already");
            return;
        }
        var table = new Table("GROUP", "KEYSPACE", "MAY LOSE");
        for (Standby.Lag lag : plan.lags())
            table.row(
                    Table.Tone.PLAIN,
                    Integer.toString(lag.group()),
                    lag.keyspace(),
                    lag.behind()
                            .map(behind -> "the writes of the last " + LagFormatter.seconds(behind))
                            .orElse("the writes of an unknown time"));
        table.print(streams);
        if (!report.lastRevisions().isEmpty())
            streams.line(
                    "last revisions that stay: "
                            + new TreeMap<>(report.lastRevisions())
                                    .entrySet().stream()
                                            .map(its -> its.getKey() + " " + its.getValue())
                                            .collect(Collectors.joining(", ")));
        if (!plan.emptiedKeyspaces().isEmpty())
            streams.line(
                    "quorum keyspaces, which have no standby and will be empty: "
                            + String.join(", ", plan.emptiedKeyspaces()));
        if (!plan.tornKeyspaces().isEmpty())
            streams.line(
                    "keyspaces with only parts of some transactions across groups: "
                            + String.join(", ", plan.tornKeyspaces()));
        List<String> leftOut = leftOut(plan, status);
        if (!leftOut.isEmpty())
            streams.line(
                    "left out, because they are down, corrupt or without disk space: "
                            + String.join(", ", leftOut));
        streams.line(
                "members that go on: "
                        + String.join(", ", plan.voters())
                        + "; all others are removed");
        streams.flush();
    }

    /** The members of the site that the promotion removes. */
    private List<String> leftOut(Standby.Promotion plan, Standby.Status status) {
        return status.site(site).stream()
                .flatMap(its -> its.members().stream())
                .map(Standby.Member::id)
                .filter(id -> !plan.voters().contains(id))
                .toList();
    }

    private String json(Standby.PromotionReport report, Standby.Status status, boolean isDone) {
        Standby.Promotion plan = report.promotion();
        Json json =
                new Json()
                        .object()
                        .field("site", site)
                        .field("promoted", isDone)
                        .field("epoch", plan.epoch())
                        .field("voters", plan.voters())
                        .field("left_out", leftOut(plan, status));
        LagFormatter.json(json, plan.lags()).object("last_revisions");
        new TreeMap<>(report.lastRevisions())
                .forEach((keyspace, revision) -> json.field(keyspace, revision.longValue()));
        return json.end()
                .field("torn_keyspaces", plan.tornKeyspaces())
                .field("emptied_keyspaces", plan.emptiedKeyspaces())
                .end()
                .toString();
    }
}
