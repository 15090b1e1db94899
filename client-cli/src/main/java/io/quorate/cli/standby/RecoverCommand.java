package io.quorate.cli.standby;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.status.MemberStatuses;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Standby;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

@Command(
        name = "recover",
        description = "Makes the cluster go on without lost members that were a majority.",
        footer = {
            "",
            "The named members and any standby site are removed. All other members must be up,",
            "and restart. Each group keeps all writes that they hold. The command first says what",
            "may be lost, and 'kvctl standby losses' shows it later. Sessions end, and revisions",
            "jump. If it is interrupted, repeat it. Below cluster version 10, it keeps only the",
            "writes that they know to be committed, and records nothing.",
            "",
            "Examples:",
            "  kvctl placement recover n1 n2 --dry-run",
            "  kvctl placement recover n1 n2"
        })
public final class RecoverCommand extends Subcommand {

    private static final int ATTEMPTS_MAX = 3;

    @Parameters(paramLabel = "NAME", description = "The id of a member that will never return.")
    private List<String> lost = new ArrayList<>();

    @Option(names = "--dry-run", description = "Only say what would be lost.")
    private boolean isDryRun;

    @Option(
            names = "--allow-torn",
            description =
                    "Go on although only parts of some transactions across groups would stay.")
    private boolean allowsTorn;

    @Option(
            names = "--force",
            description = "Go on although that loses groups or changes that a standby site has.")
    private boolean isForced;

    @Override
    protected int run(KvClient client) throws IOException {
        if (isDryRun) rejectOptions("with --dry-run", "--allow-torn", "--force");
        Standby.Member coordinator = coordinator(client);
        Duration timeout = Promotions.TIMEOUT.plus(globals().timeout());
        Standby standby = client.with(client.options().withTimeout(timeout)).standby();
        // Begin with a dry run. Its errors need no special handling, because a dry run changes
        // nothing. Only the real run below needs a catch block: if that run fails, the members
        // might already have stopped accepting log entries, and the user must be warned.
        Standby.PromotionReport plan =
                standby.recover(lost, coordinator, Standby.Mode.DRY_RUN, false);
        if (!wantsJson()) {
            Promotions.printLosses(plan, streams());
            streams().flush();
        }
        if (isDryRun) return print(plan, "members that go on: ");
        Standby.PromotionReport done;
        try {
            done = recover(standby, coordinator);
        } catch (KvException why) {
            return Promotions.interrupted(this, "placement recover", why);
        }
        if (!wantsJson() && !Promotions.loseTheSame(plan, done))
            Promotions.printLosses(done, streams());
        long epoch = done.promotion().epoch();
        if (Promotions.await(
                        this,
                        globals().timeout(),
                        () -> client.standby().status(coordinator),
                        status -> status.header().epoch() >= epoch && status.haveLeaders())
                .isPresent())
            return print(done, "recovered in epoch " + epoch + ", with the members ");
        printNote(
                "the recovery has begun, and not all keyspaces serve yet. See 'kvctl placement'.");
        return ExitCode.UNREACHABLE;
    }

    /**
     * Recovers the cluster from the loss of a majority of its members.
     *
     * <p>Retries on failure, because the recovery itself can restart a member and so interrupt the
     * first attempt. The recovery orders the surviving members to stop accepting log entries. That
     * order restarts any member that is the only voter of a consensus group.
     */
    private Standby.PromotionReport recover(Standby standby, Standby.Member coordinator) {
        Standby.Mode mode = allowsTorn ? Standby.Mode.ALLOW_TORN : Standby.Mode.WHOLE;
        try {
            return standby.recover(lost, coordinator, mode, isForced);
        } catch (KvException first) {
            if (Promotions.hasChangedNothing(first)) throw first;
            for (int attempt = 1; attempt < ATTEMPTS_MAX; attempt++) {
                Supplier<Boolean> accepts =
                        () -> Promotions.acceptsToken(() -> standby.status(coordinator));
                if (!Promotions.await(this, globals().timeout(), accepts, _ -> true).orElse(false))
                    break;
                try {
                    return standby.recover(lost, coordinator, mode, isForced);
                } catch (KvException later) {
                    first.addSuppressed(later);
                }
            }
            throw first;
        }
    }

    /**
     * Picks the member that coordinates the recovery: the first that answered a status request. It
     * need not be the leader, since the cluster may have none.
     */
    private Standby.Member coordinator(KvClient client) {
        MemberStatuses.Row first =
                MemberStatuses.require(client, globals().endpoints()).members().getFirst();
        return new Standby.Member(first.id(), first.address(), Standby.State.UP);
    }

    private int print(Standby.PromotionReport report, String beforeMembers) throws IOException {
        Standby.Promotion plan = report.promotion();
        return print(
                beforeMembers + String.join(", ", plan.voters()) + "; all others are removed",
                json -> {
                    json.field("recovered", !isDryRun)
                            .field("epoch", plan.epoch())
                            .field("members", plan.voters());
                    Promotions.losses(json, report);
                });
    }
}
