package io.quorate.cli.standby;

import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.output.Table;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Standby;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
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
            names = "--force",
            description =
                    "Go on although the site lacks a majority of a placed group's replicas, or"
                            + " changes that another site has.")
    private boolean isForced;

    @Option(
            names = "--confirm",
            description = "Say what may be lost, and go on only if the answer is yes.")
    private boolean asks;

    @Override
    protected int run(KvClient client) throws IOException {
        if (isDryRun) rejectOptions("with --dry-run", "--allow-torn", "--force", "--confirm");
        if (wantsJson()) rejectOptions("with -o json", "--confirm");
        if (streams().in() instanceof Streams.NoInput) rejectOptions("in the shell", "--confirm");
        Standby.Status status = client.standby().status();
        Standby.Member coordinator = coordinator(status);
        Duration timeout =
                Promotions.TIMEOUT
                        .plus(status.timeout().orElse(Duration.ZERO))
                        .plus(globals().timeout());
        Standby withLongTimeout = client.with(client.options().withTimeout(timeout)).standby();
        Standby.PromotionReport plan =
                withLongTimeout.promoteWithReport(site, coordinator, Standby.Mode.DRY_RUN);
        if (!wantsJson()) describe(plan, status, streams());
        if (isDryRun) {
            if (wantsJson()) printJson(json -> fields(json, plan, status));
            return ExitCode.DONE;
        }
        if (asks && !plan.promotion().lags().isEmpty() && !isConfirmed()) {
            printNote("not confirmed; nothing was changed.");
            return ExitCode.NOT_FOUND_OR_REFUSED;
        }

        Standby.Mode mode = allowsTorn ? Standby.Mode.ALLOW_TORN : Standby.Mode.WHOLE;
        Standby.PromotionReport done;
        try {
            done =
                    isForced
                            ? withLongTimeout.promoteByForce(site, coordinator, mode)
                            : withLongTimeout.promoteWithReport(site, coordinator, mode);
        } catch (KvException why) {
            return Promotions.interrupted(this, "standby promote", why);
        }
        if (!wantsJson() && !Promotions.loseTheSame(plan, done)) describe(done, status, streams());
        long epoch = done.promotion().epoch();
        if (awaitPrimary(() -> client.standby().status(coordinator), epoch).isEmpty())
            return ExitCode.UNREACHABLE;
        String text = site + " is the primary site, in epoch " + epoch;
        return print(text, json -> fields(json, done, status));
    }

    private boolean isConfirmed() throws IOException {
        streams().err().print("Promote " + site + "? Type yes: ");
        streams().err().flush();
        var answer = new StringBuilder();
        var in = streams().in();
        for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
            if (answer.length() == ANSWER_CHARACTERS_MAX) return false;
            answer.append((char) next);
        }
        return answer.toString().strip().equalsIgnoreCase("yes");
    }

    /**
     * Picks the member that coordinates the promotion: a live member of the site to promote,
     * preferably the member that sent {@code status}. If that site has no live member, picks the
     * sender of {@code status} anyway, so that the server refuses the promotion and explains why.
     */
    private Standby.Member coordinator(Standby.Status status) {
        String asked = status.header().node();
        var itself = new Standby.Member(asked, globals().endpoints().getFirst(), Standby.State.UP);
        return members(status)
                .filter(member -> member.state() != Standby.State.DOWN)
                .min(Comparator.comparing(member -> !member.id().equals(asked)))
                .orElse(itself);
    }

    private Stream<Standby.Member> members(Standby.Status status) {
        return status.site(site).stream().flatMap(site -> site.members().stream());
    }

    private void describe(Standby.PromotionReport report, Standby.Status status, Streams streams)
            throws IOException {
        Standby.Promotion plan = report.promotion();
        if (plan.lags().isEmpty()) {
            streams.line(site + " was promoted already");
            return;
        }
        var table = new Table("GROUP", "KEYSPACE", "MAY LOSE");
        for (Standby.Lag lag : plan.lags()) {
            Optional<String> behind = lag.behind().map(StandbyStatusCommand::seconds);
            String time = behind.map(seconds -> "the last " + seconds).orElse("an unknown time");
            table.row(Integer.toString(lag.group()), lag.keyspace(), "the writes of " + time);
        }
        table.print(streams);
        Promotions.printLosses(report, streams);
        streams.listLine(
                "left out, because they are down, corrupt or without disk space",
                leftOut(plan, status));
        String voters = String.join(", ", plan.voters());
        streams.line("members that go on: " + voters + "; all others are removed");
        streams.flush();
    }

    /** The members of the promoted site that do not become voters, and so are removed. */
    private List<String> leftOut(Standby.Promotion plan, Standby.Status status) {
        return members(status)
                .map(Standby.Member::id)
                .filter(id -> !plan.voters().contains(id))
                .toList();
    }

    private void fields(Json json, Standby.PromotionReport report, Standby.Status status) {
        Standby.Promotion plan = report.promotion();
        json.field("site", site)
                .field("promoted", !isDryRun)
                .field("epoch", plan.epoch())
                .field("voters", plan.voters())
                .field("left_out", leftOut(plan, status))
                .objects("lags", plan.lags(), lag -> StandbyStatusCommand.fields(json, lag));
        Promotions.losses(json, report);
    }
}
