package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.directory.Directory;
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

    /** The connected members that do not take part, but are asked what they have. */
    private final SortedSet<NodeId> outsiders;

    private final SortedMap<NodeId, NodeReport> outsideReports = new TreeMap<>();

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
        outsiders = new TreeSet<>(context.members().ids());
        outsiders.retainAll(context.host.connected());
        outsiders.removeAll(request.lost().orElse(asked));
        outsiders.removeIf(node -> context.isIn(request.site(), node));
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
        if (current instanceof Inspect)
            awaitedOutsiders().forEach(node -> context.send(node, current));
        if (!hasEnded) advance(nowNanos);
    }

    private List<NodeId> awaitedOutsiders() {
        return outsiders.stream()
                .filter(node -> !outsideReports.containsKey(node) && !asked.contains(node))
                .toList();
    }

    void receive(NodeId from, StandbyMessage.Reply reply) {
        if (hasEnded || reply.epoch() != epoch) return;
        if (outsiders.contains(from)) outsideReports.put(from, reply.report());
        if (!asked.contains(from)) return;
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
        boolean isOverdue = nowNanos - beganNanos > waitNanos + STEP_PERIODS_MAX * periodNanos;
        // The quorum must include this node, because only the promise on this node's own disk keeps
        // it from reusing a ballot after a restart.
        if (!replies.containsKey(context.self) || !reports().isQuorum()) {
            if (isOverdue) fail(whyNoQuorum());
            return;
        }
        if (quorumNanos.isEmpty()) quorumNanos = OptionalLong.of(nowNanos);
        boolean isLate = nowNanos - quorumNanos.getAsLong() > GRACE_PERIODS * periodNanos;
        boolean haveAll = replies.keySet().containsAll(asked);
        switch (current) {
            case Inspect _ -> {
                boolean hasHeardAll = haveAll && awaitedOutsiders().isEmpty();
                if (!isLate && !(hasHeardAll && answering().isEmpty())) return;
                // A group that still commits entries may never stop needing transfers.
                if (isOverdue || !answering().isEmpty() || !requestTransfers()) inspected(nowNanos);
            }
            case Freeze _ -> {
                if (!isLate && !haveAll) return;
                if (!requestTransfers()) propose(nowNanos);
                else if (isOverdue) fail("the members are still copying each other's last entries");
            }
            case Accept _ -> finish();
        }
    }

    /** Has the sources of Paxos groups copy the entries that they lack. False if they lack none. */
    private boolean requestTransfers() {
        if (binding().isPresent()) return false;
        Reports reports = reports();
        List<GroupLogs.Transfer> transfers = reports.transfers(reports.plan(epoch));
        for (GroupLogs.Transfer transfer : transfers) {
            if (transfer.from().equals(context.self)) acceptor.send(transfer.request());
            else context.send(transfer.from(), transfer.request());
            askAllNanos = Long.MIN_VALUE;
        }
        return !transfers.isEmpty();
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
        var estimate = new LossEstimate(reports, plan, directory(), outsideReports);
        List<KeyspaceLoss> losses = estimate.losses();
        if (binding().isEmpty() && reports.hasTails(plan))
            plan = new PromotionPlan(plan.site(), plan.members(), plan.sources(), losses);
        return new PromotionRequest.Result(
                plan,
                reports.lagMillis(plan),
                reports.lastRevisions(plan),
                losses,
                estimate.surpluses(),
                silent(reports),
                binding().isPresent());
    }

    /** The directory at the end of the log of group 1 that goes on. */
    private Directory directory() {
        return reports().kept().directory().orElse(context.host.directory());
    }

    private List<NodeId> silent(Reports reports) {
        if (request.lost().isEmpty()) return List.of();
        return reports.newest().members().ids().stream()
                .filter(node -> !reports.isInSite(node) && !outsideReports.containsKey(node))
                .filter(node -> !request.lost().get().contains(node))
                .toList();
    }

    /**
     * Whether the promotion may go on. It fails here if its plan would keep only part of a
     * cross-group transaction, lose more of a placed group than its lag, or discard what a
     * reachable member has. Such a plan passes only if the operator allowed it, or if the site has
     * already agreed on it.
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
        else if (!outcome.surpluses().isEmpty() && !request.isForced())
            fail(whyAhead(outcome.surpluses()));
        else if (!outcome.torn().isEmpty() && !request.allowsTorn())
            fail(
                    "the promotion would keep only parts of some transactions across "
                            + String.join(", ", outcome.torn())
                            + ": it needs --allow-torn");
        return !hasEnded;
    }

    private static String whyAhead(List<PromotionRequest.Surplus> surpluses) {
        String what =
                surpluses.stream()
                        .map(its -> its.changes() + " in " + its.keyspace() + " on " + its.member())
                        .collect(Collectors.joining(", "));
        String site = surpluses.getFirst().site();
        return "another site has changes that would be lost ("
                + what
                + "): stop the members here and run 'kvctl standby promote "
                + site
                + "', or use --force";
    }

    private String keyspaces(SortedSet<GroupId> groups) {
        return groups.stream()
                .map(group -> StandbyStatus.keyspaceOf(directory(), group))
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
