package io.quorate.cli.standby;

import io.quorate.cli.base.Poller;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ErrorMessages;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.client.KvException;
import io.quorate.client.Standby;
import io.quorate.client.core.Reason;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Code shared by {@code kvctl standby promote} and {@code kvctl placement recover}. */
final class Promotions {

    /**
     * How long a standby promotion or disaster recovery is allowed to take, in addition to {@code
     * --timeout}.
     */
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private Promotions() {}

    /** Polls until a member's status meets a condition; empty after the timeout or Ctrl-C. */
    static <T> Optional<T> await(
            Subcommand command, Duration timeout, Supplier<T> ask, Predicate<T> isDone) {
        long deadline = System.nanoTime() + TIMEOUT.plus(timeout).toNanos();
        return Poller.untilDeadline(POLL_NANOS, deadline)
                .interruptedWith(command)
                .await(() -> answerOf(ask).filter(isDone), Optional::isPresent);
    }

    /**
     * Makes a request, and returns its response, or empty if the request fails. Failures are
     * expected during a standby promotion or disaster recovery, because members restart and then
     * reject older auth tokens. Only PERMISSION_DENIED is rethrown.
     */
    private static <T> Optional<T> answerOf(Supplier<T> ask) {
        try {
            return Optional.of(ask.get());
        } catch (KvException why) {
            if (why.reason() == Reason.PERMISSION_DENIED) throw why;
            return Optional.empty();
        }
    }

    /**
     * Tests whether a member still accepts the client's auth token, by running {@code call} against
     * the member. Returns false on {@code NOT_CONFIRMED}, which here means that the member cannot
     * verify the token. Rethrows any other error.
     *
     * <p>kvctl runs this test before it retries a failed disaster recovery, because the failed
     * attempt may have restarted the member. A restart invalidates the tokens that the member
     * issued while the cluster had no leader.
     */
    static boolean acceptsToken(Runnable call) {
        try {
            call.run();
            return true;
        } catch (KvException why) {
            if (why.reason() != Reason.NOT_CONFIRMED) throw why;
            return false;
        }
    }

    static void printLosses(Standby.PromotionReport report, Streams streams) throws IOException {
        Standby.Promotion plan = report.promotion();
        List<String> revisions = new ArrayList<>();
        new TreeMap<>(report.lastRevisions())
                .forEach((keyspace, revision) -> revisions.add(keyspace + " " + revision));
        streams.listLine("last revisions that stay", revisions);
        streams.listLine(
                "quorum keyspaces, which have no standby and will be empty",
                plan.emptiedKeyspaces());
        streams.listLine(
                "keyspaces with only parts of some transactions across groups",
                plan.tornKeyspaces());
        streams.listLine(
                "keyspaces that go on from a minority of their replicas",
                report.minorityKeyspaces());
        streams.listLine("keyspaces that have no data left, and are lost", report.lostKeyspaces());
        for (Standby.Surplus surplus : report.surpluses())
            streams.line(
                    "%s has %s more changes in %s, which the promotion of site %s could keep"
                            .formatted(
                                    surplus.member(),
                                    surplus.changes(),
                                    surplus.keyspace(),
                                    surplus.site()));
        streams.listLine(
                "standby members that do not answer, and may have more", report.silentMembers());
    }

    /** Whether two reports of a promotion list the same voters and the same data loss. */
    static boolean loseTheSame(Standby.PromotionReport one, Standby.PromotionReport other) {
        return one.promotion().voters().equals(other.promotion().voters())
                && one.promotion().tornKeyspaces().equals(other.promotion().tornKeyspaces())
                && one.lastRevisions().equals(other.lastRevisions())
                && one.minorityKeyspaces().equals(other.minorityKeyspaces())
                && one.lostKeyspaces().equals(other.lostKeyspaces());
    }

    static void losses(Json json, Standby.PromotionReport report) {
        json.object("last_revisions");
        new TreeMap<>(report.lastRevisions())
                .forEach((keyspace, revision) -> json.field(keyspace, revision.longValue()));
        json.end()
                .field("torn_keyspaces", report.promotion().tornKeyspaces())
                .field("emptied_keyspaces", report.promotion().emptiedKeyspaces());
        if (!report.minorityKeyspaces().isEmpty())
            json.field("minority_keyspaces", report.minorityKeyspaces());
        if (!report.lostKeyspaces().isEmpty()) json.field("lost_keyspaces", report.lostKeyspaces());
        if (!report.surpluses().isEmpty())
            json.objects(
                    "surpluses",
                    report.surpluses(),
                    surplus ->
                            json.field("keyspace", surplus.keyspace())
                                    .field("member", surplus.member())
                                    .field("site", surplus.site())
                                    .field("changes", surplus.changes()));
        if (!report.silentMembers().isEmpty()) json.field("silent_members", report.silentMembers());
    }

    static boolean hasChangedNothing(KvException why) {
        return why.reason() == Reason.UNFIT_CHANGE || ErrorMessages.isDenial(why);
    }

    /**
     * Handles a failed standby promotion or disaster recovery. If the attempt certainly changed
     * nothing, rethrows the error. Otherwise the attempt might have left members frozen (accepting
     * no log entries), so this method tells the user to repeat the command. Returns the exit code.
     */
    static int interrupted(Subcommand command, String name, KvException why) {
        if (hasChangedNothing(why)) throw why;
        String facts = ErrorMessages.cause(why) + "; members may be frozen: repeat the command";
        if (command.wantsJson())
            command.streams().error(ErrorMessages.partlyJson(name, why, facts));
        else command.printNote(facts + ".");
        return ExitCode.OUTCOME_UNKNOWN;
    }
}
