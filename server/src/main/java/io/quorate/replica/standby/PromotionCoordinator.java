package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.standby.StandbyMessage.Accept;
import io.quorate.replica.standby.StandbyMessage.Freeze;
import io.quorate.replica.standby.StandbyMessage.Inspect;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Coordinates the promotion of a standby site to primary. It first inspects the site's nodes, which
 * changes nothing. Then it freezes their logs, and runs one round of Paxos in which they choose
 * whose logs survive. It repeats its requests until they are answered, and stores nothing: any
 * later coordinator can complete its work.
 */
final class PromotionCoordinator {

    /**
     * The timeout of each step of a standby site's promotion, in heartbeat periods. The step that
     * freezes the nodes' logs gets the standby timeout on top of this, because it waits for the old
     * primary site's leases to expire.
     */
    private static final int STEP_PERIODS_MAX = 20;

    /**
     * How many heartbeat periods to wait for the remaining nodes once a majority has responded. The
     * promotion removes the nodes that have not responded by then.
     */
    private static final int GRACE_PERIODS = 6;

    private static final String RIVAL = "another promotion is under way, which ";

    private final StandbyContext context;
    private final PromotionAcceptor acceptor;
    private final PromotionRequest request;
    private final Consumer<PromotionPlan> chosen;
    private final long epoch;
    private final SortedSet<NodeId> asked;

    /** The responses that count for the current step. */
    private final SortedMap<NodeId, StandbyMessage.Reply> replies = new TreeMap<>();

    /** The request of the current step: inspect, freeze or accept. */
    private StandbyMessage.Request current;

    private boolean hasEnded;
    private long beganNanos;
    private long askAllNanos = Long.MIN_VALUE;
    private OptionalLong quorumNanos = OptionalLong.empty();
    private Optional<PromotionState.Ballot> ballot = Optional.empty();
    private Optional<PromotionRequest.Result> result = Optional.empty();

    PromotionCoordinator(
            StandbyContext context,
            PromotionAcceptor acceptor,
            PromotionRequest request,
            Consumer<PromotionPlan> chosen) {
        this.context = context;
        this.acceptor = acceptor;
        this.request = request;
        this.chosen = chosen;
        epoch = acceptor.nextEpoch();
        asked =
                request.lost().isPresent()
                        ? new TreeSet<>(List.of(context.self))
                        : context.sites().members(request.site());
        current = new Inspect(epoch);
        beganNanos = context.host.nowNanos();
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /**
     * Repeats the current request, and advances to the next step when due. A node that has
     * responded is asked again only once per period, because reports may be large.
     */
    void tick(long nowNanos) {
        if (acceptor.state().epoch() >= epoch) fail("another promotion has come first");
        boolean asksAll = nowNanos >= askAllNanos;
        if (asksAll) askAllNanos = nowNanos + context.config.periodNanos();
        for (NodeId node : List.copyOf(asked)) {
            if (hasEnded) return;
            if (node.equals(context.self))
                acceptor.respond(nowNanos, current).ifPresent(reply -> receive(node, reply));
            else if (asksAll || !replies.containsKey(node)) context.send(node, current);
        }
        if (!hasEnded) advance(nowNanos);
    }

    void receive(NodeId from, StandbyMessage.Reply reply) {
        if (hasEnded || reply.epoch() != epoch || !asked.contains(from)) return;
        PromotionState its = reply.state();
        if (ballot.filter(its::forbids).isPresent()) {
            fail(RIVAL + its.promised().orElseThrow().coordinator() + " leads");
            return;
        }
        boolean counts =
                switch (current) {
                    case Inspect _ -> true;
                    case Freeze _ -> reply.isFinal() && its.promised().equals(ballot);
                    case Accept _ ->
                            reply.isFinal()
                                    && its.vote().map(PromotionState.Vote::ballot).equals(ballot);
                };
        if (counts) replies.put(from, reply);
        if (current instanceof Inspect) asked.addAll(reports().electorate());
    }

    private Reports reports() {
        SortedMap<NodeId, NodeReport> byNode = new TreeMap<>();
        replies.forEach((node, reply) -> byNode.put(node, reply.report()));
        return new Reports(request.site(), request.lost(), byNode);
    }

    private void advance(long nowNanos) {
        long periodNanos = context.config.periodNanos();
        long waitNanos = current instanceof Freeze ? context.sites().timeoutNanos() : 0;
        // The quorum must include this node, because only the promise on this node's own disk keeps
        // it from reusing a ballot after a restart.
        if (!replies.containsKey(context.self) || !reports().isQuorum()) {
            if (nowNanos - beganNanos > waitNanos + STEP_PERIODS_MAX * periodNanos)
                fail(whyNoQuorum());
            return;
        }
        if (quorumNanos.isEmpty()) quorumNanos = OptionalLong.of(nowNanos);
        boolean isLate = nowNanos - quorumNanos.getAsLong() > GRACE_PERIODS * periodNanos;
        boolean haveAll = replies.keySet().containsAll(asked);
        switch (current) {
            case Inspect _ -> {
                if (isLate || (haveAll && answering().isEmpty())) inspected(nowNanos);
            }
            case Freeze _ -> {
                if (isLate || haveAll) propose(nowNanos);
            }
            case Accept _ -> finish();
        }
    }

    private String whyNoQuorum() {
        var missing = new TreeSet<>(asked);
        missing.removeAll(replies.keySet());
        String needed =
                request.lost().isPresent()
                        ? "a recovery needs all members that are not lost"
                        : "a promotion needs "
                                + context.self
                                + " and a majority of site "
                                + request.site();
        String absent =
                "down, corrupt, without disk space or still starting: " + NodeId.join(missing);
        return needed + ", and these are " + absent;
    }

    private SortedSet<NodeId> answering() {
        var voters = new TreeSet<NodeId>();
        replies.values().forEach(reply -> voters.addAll(reply.answering()));
        return voters;
    }

    /** The accepted plan with the highest ballot. As in Paxos, it must be proposed again. */
    private Optional<PromotionPlan> binding() {
        return replies.values().stream()
                .flatMap(reply -> reply.state().vote().stream())
                .max(Comparator.comparing(PromotionState.Vote::ballot))
                .map(PromotionState.Vote::plan);
    }

    private void inspected(long nowNanos) {
        Optional<NodeId> rival =
                replies.values().stream()
                        .filter(StandbyMessage.Reply::isBusy)
                        .flatMap(reply -> reply.state().promised().stream())
                        .map(PromotionState.Ballot::coordinator)
                        .filter(node -> !node.equals(context.self))
                        .findAny();
        if (rival.isPresent()) {
            fail(RIVAL + rival.get() + " leads");
        } else if (binding().isEmpty() && !answering().isEmpty()) {
            fail(whyPrimaryAnswers());
        } else if (request.isDryRun()) {
            hasEnded = true;
            request.callback().done(outcome());
        } else if (isAllowed(outcome())) {
            long round = promises().mapToLong(PromotionState.Ballot::round).max().orElse(0);
            ballot = Optional.of(new PromotionState.Ballot(round + 1, context.self));
            begin(nowNanos, new Freeze(epoch, ballot.get()));
        }
    }

    /** The ballots that the responding nodes have promised. */
    private Stream<PromotionState.Ballot> promises() {
        return replies.values().stream().flatMap(reply -> reply.state().promised().stream());
    }

    private String whyPrimaryAnswers() {
        String remedy =
                promises().findAny().isPresent()
                        ? "replace those that an earlier attempt has frozen"
                        : "use 'kvctl standby switchover'";
        String voters = NodeId.join(answering());
        return "the primary site still answers (" + voters + "): stop these members, or " + remedy;
    }

    private PromotionRequest.Result outcome() {
        Reports reports = reports();
        PromotionPlan plan = binding().orElseGet(() -> reports.plan(epoch));
        GroupId last = context.host.directory().last();
        return new PromotionRequest.Result(
                plan,
                reports.lagMillis(plan),
                reports.lastRevisions(plan),
                reports.torn(plan, group -> group.compareTo(last) <= 0),
                reports.withoutMajority(plan),
                binding().isPresent());
    }

    /**
     * Whether the promotion may go on. It fails here if its plan would keep only part of a
     * cross-group transaction, or lose more of a placed group than its lag. Such a plan passes only
     * if the operator allowed it, or if the site has already agreed on it.
     */
    private boolean isAllowed(PromotionRequest.Result outcome) {
        if (outcome.wasChosen()) return true;
        SortedSet<GroupId> atRisk = reports().needingForce(outcome.plan());
        if (!atRisk.isEmpty() && !request.isForced())
            fail(
                    request.lost().isPresent()
                            ? "only a standby site has replicas of "
                                    + keyspaces(atRisk)
                                    + ": promote that site, or use --force"
                            : "the site lacks a majority of the replicas of "
                                    + keyspaces(atRisk)
                                    + ": start their members, or use --force");
        else if (!outcome.torn().isEmpty() && !request.allowsTorn())
            fail(
                    "the promotion would keep only parts of some transactions across "
                            + keyspaces(outcome.torn())
                            + ": it needs --allow-torn");
        return !hasEnded;
    }

    private String keyspaces(SortedSet<GroupId> groups) {
        return groups.stream()
                .map(group -> StandbyStatus.keyspaceOf(context.host.directory(), group))
                .collect(Collectors.joining(", "));
    }

    private void propose(long nowNanos) {
        PromotionRequest.Result outcome = outcome();
        if (!isAllowed(outcome)) return;
        result = Optional.of(outcome);
        var vote = new PromotionState.Vote(ballot.orElseThrow(), outcome.plan());
        begin(nowNanos, new Accept(vote));
    }

    /** Starts the next step, with only the nodes that responded in the last one. */
    private void begin(long nowNanos, StandbyMessage.Request message) {
        asked.retainAll(replies.keySet());
        replies.clear();

        current = message;
        beganNanos = nowNanos;
        quorumNanos = OptionalLong.empty();
        tick(nowNanos);
    }

    private void finish() {
        hasEnded = true;
        chosen.accept(result.orElseThrow().plan());
        request.callback().done(result.orElseThrow());
    }

    /** Fails the promotion request, unless it has already ended. */
    void fail(String why) {
        if (hasEnded) return;
        hasEnded = true;
        request.callback().failed(why, ballot.isPresent());
    }
}
