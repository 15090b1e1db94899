package io.quorate.replica.standby;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.placement.Sites;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.AddressedMessage;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.GroupReplica;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.SiteStatus;
import io.quorate.replica.node.Mailboxes;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Runs the standby site protocols on one node. It sits between the node's replicas and its peers,
 * so that it can relay or block their messages. In a cluster without sites it sends nothing. The
 * event loop owns it. {@code docs/internals/sites.md} has the protocols.
 */
public final class StandbyDriver {

    /** Ticks per heartbeat period. Each tick repeats promotion requests and checks the relays. */
    private static final int TICKS_PER_PERIOD = 5;

    private final StandbyContext context;
    private final StandbyHost host;
    private final SiteMonitor monitor;
    private final SiteRecorder recorder;
    private final LossRecorder losses;
    private final PromotionAcceptor acceptor;
    private final SiteInspector inspector;
    private final RelayRouter router;
    private Optional<PromotionCoordinator> promotion = Optional.empty();

    /**
     * This node's site status in two variants. {@code site} applies while the node holds a lease
     * from every site. {@code expired} applies once the node loses a lease and must stop serving.
     */
    private SiteStatus site;

    private SiteStatus expired;
    private long leaseEndNanos = Long.MAX_VALUE;
    private boolean isActive = true;
    private boolean areSitesUsed;
    private long tickNanos = Long.MIN_VALUE;
    private long heartbeatNanos = Long.MIN_VALUE;

    /**
     * @param stored the promotion state on disk. If it has a {@link PromotionState#pending} plan,
     *     the caller must apply that plan to the journal before the node's groups first run
     */
    public StandbyDriver(StandbyConfig config, StandbyHost host, PromotionState stored) {
        this.host = host;
        context = new StandbyContext(config, host);
        monitor = new SiteMonitor(context);
        recorder = new SiteRecorder(context, monitor);
        losses = new LossRecorder(context);
        PromotionState state = stored.pending(config.self()).isPresent() ? stored.cut() : stored;
        acceptor = new PromotionAcceptor(context, monitor, state);
        inspector = new SiteInspector(context, monitor, acceptor);
        router = new RelayRouter(context, monitor);
        site = SiteStatus.plain(config.self());
        expired = site;
    }

    /**
     * Registers a group's replica with its id. Register group 1 before the scheduler first runs.
     */
    public void register(
            GroupId group,
            NodeId id,
            EngineView engine,
            KeyValueMachine state,
            GroupReplica replica) {
        context.groups.put(
                group,
                new StandbyContext.Group(group, id, engine, state, replica, new LagProbe(replica)));
        updateSite(host.nowNanos());
    }

    public void unregister(GroupId group) {
        context.groups.remove(group);
    }

    /** The status for the node's replicas at this moment. */
    public SiteStatus site() {
        return leaseEndNanos == Long.MAX_VALUE || host.nowNanos() < leaseEndNanos ? site : expired;
    }

    private void updateSite(long nowNanos) {
        // Take each peer's site from its handshake, not from the log. A new node has no log yet,
        // but must know the sites to choose which peer sends its first snapshot.
        Map<NodeId, String> far = new TreeMap<>(host.announcedSites());
        far.values().removeIf(context.config.site()::equals);
        var neighbours = new TreeSet<>(host.connected());
        neighbours.removeIf(
                node -> far.containsKey(node) || (areSitesUsed && !monitor.isUp(nowNanos, node)));
        neighbours.add(context.self);
        boolean wasActive = isActive;
        isActive = acceptor.mode() == StandbyMessage.Mode.ACTIVE;
        long epoch = acceptor.state().epoch();
        Optional<Failure.Fenced> fence = isolation().map(Failure.Fenced::new);
        var next =
                new SiteStatus(context.self, List.copyOf(neighbours), far, epoch, fence, !isActive);
        if (!next.equals(site)) site = next; // Each turn of a replica compares it.
        Optional<SiteMonitor.Lease> lease = monitor.lease().filter(_ -> isActive);
        leaseEndNanos = lease.map(SiteMonitor.Lease::endNanos).orElse(Long.MAX_VALUE);
        expired = lease.map(its -> site.fenced(its.expiry())).orElse(site);
        if (isActive || !wasActive) return;
        router.clear();
        context.groups.keySet().forEach(group -> host.post(group, new ReplicaInput.Tick()));
    }

    private Optional<String> isolation() {
        String name = context.config.site();
        return switch (acceptor.mode()) {
            case ACTIVE -> Optional.empty();
            case FROZEN ->
                    Optional.of(
                            "is frozen until 'kvctl standby promote "
                                    + name
                                    + (host.directory().usesPlacement()
                                            ? "' or 'kvctl placement recover"
                                            : "")
                                    + "' is complete");
            case FENCED ->
                    acceptor.state().plan().map(it -> "is fenced, because " + it.whyFenced());
        };
    }

    /**
     * Why this node is fenced, and so serves only eventual reads: another site was or may be
     * promoted. The text has the form "is fenced, because ...". Empty if the node is not fenced.
     */
    public Optional<String> fence() {
        return site().fence().map(Failure.Fenced::why);
    }

    /**
     * Whether this node may have missed a site promotion: the cluster has several sites or placed
     * groups, and the given epoch is newer than this node's.
     */
    public boolean isBefore(long epoch) {
        return epoch > context.first().state().epoch()
                && (context.sites().areSeveral() || host.directory().usesPlacement());
    }

    /**
     * Whether promoting a standby site removed the given node from the cluster. Such a node may
     * still connect, so that it learns of its removal.
     */
    public boolean hasFenced(NodeId node) {
        return acceptor.state().plan().filter(plan -> plan.members().isRemoved(node)).isPresent();
    }

    /** Runs due timers and sends due batches. Called after each scheduler pass, before sending. */
    public void run(long nowNanos) {
        if (nowNanos >= tickNanos) tick(nowNanos);
        if (areSitesUsed) router.flush(nowNanos);
    }

    /** When {@link #run} is due, unless something arrives before. */
    public long wakeNanos() {
        return areSitesUsed || promotion.isPresent()
                ? Math.min(tickNanos, router.wakeNanos())
                : Long.MAX_VALUE;
    }

    private void tick(long nowNanos) {
        tickNanos = Alarm.nextMultiple(nowNanos, context.config.periodNanos() / TICKS_PER_PERIOD);
        areSitesUsed = recorder.areSitesUsed() || acceptor.promotedEpoch() > 0 || !isActive;
        acceptor.tick(nowNanos);
        promotion.ifPresent(coordinator -> coordinator.tick(nowNanos));
        promotion = promotion.filter(coordinator -> !coordinator.hasEnded());
        updateSite(nowNanos);
        if (isActive) losses.tick(acceptor.state().plan());
        if (!areSitesUsed) return;
        router.tick(nowNanos);
        if (isActive) recorder.tick();
        if (nowNanos < heartbeatNanos) return;
        heartbeatNanos = Alarm.nextMultiple(nowNanos, context.config.periodNanos());
        var peers = new TreeSet<>(host.connected());
        if (context.members().find(context.self).isPresent()) peers.addAll(context.members().ids());
        peers.remove(context.self);
        monitor.retain(nowNanos, peers);
        peers.forEach(peer -> greet(nowNanos, peer));
        if (isActive && context.sites().areSeveral()) measureLags(nowNanos);
    }

    /** Sends a peer a heartbeat, and the last promotion plan if the peer may lack it. */
    private void greet(long nowNanos, NodeId peer) {
        monitor.send(nowNanos, peer, acceptor.promotedEpoch(), acceptor.mode());
        if (acceptor.state().plan().isEmpty()) return;
        PromotionPlan plan = acceptor.state().plan().get();
        if (!plan.names(peer) && acceptor.mode() != StandbyMessage.Mode.FENCED) return;
        if (monitor.last(peer).stream().allMatch(its -> its.epoch() < plan.epoch()))
            context.send(peer, new StandbyMessage.Promoted(plan));
    }

    private void measureLags(long nowNanos) {
        Sites sites = context.sites();
        for (StandbyContext.Group group : context.groups.values()) {
            if (group.voters().allMatch(voter -> sites.of(voter).equals(sites.of(context.self))))
                continue;
            group.lag().begin(nowNanos).ifPresent(read -> host.post(group.id(), read));
        }
    }

    /** Sends a group's message, unless a site promotion has paused or excluded this node. */
    public void send(GroupId group, NodeId to, PeerMessage message) {
        if (!isActive) return;
        if (areSitesUsed) router.send(group, to, message);
        else host.send(group, to, message);
    }

    /** Wraps the mailboxes, to handle standby messages here and drop messages from fenced nodes. */
    public Mailboxes intercept(Mailboxes others) {
        return new Mailboxes() {
            @Override
            public void post(GroupId group, ReplicaInput input) {
                if (!(input instanceof ReplicaInput.FromPeer(NodeId from, PeerMessage message)))
                    others.post(group, input);
                else if (context.groups.isEmpty()) return;
                else if (message instanceof StandbyMessage own) receive(from, own);
                else if (!listensTo(from)) return;
                else if (message instanceof Relayed relayed) receive(from, relayed, others);
                else others.post(group, input);
            }

            @Override
            public void postAll(ReplicaInput input) {
                others.postAll(input);
            }
        };
    }

    /**
     * Whether to accept a peer's messages. After a standby site is promoted, only members of the
     * promoted cluster are accepted. Blocking just the nodes that the promotion removed is not
     * enough: the old site may have added members that the promotion did not know of.
     */
    private boolean listensTo(NodeId peer) {
        if (!isActive) return false;
        long epoch = acceptor.promotedEpoch();
        if (epoch == 0) return true;
        Optional<PromotionPlan> plan = acceptor.state().plan();
        if (plan.isPresent() && plan.get().names(peer)) return plan.get().includes(peer);
        if (context.members().epoch() == epoch && context.members().find(peer).isPresent())
            return true;
        return monitor.last(peer).stream()
                .anyMatch(its -> its.epoch() >= epoch && its.mode() == StandbyMessage.Mode.ACTIVE);
    }

    private void receive(NodeId from, Relayed relayed, Mailboxes replicas) {
        NodeId origin = relayed.origin();
        if (!host.connected().contains(origin) || !listensTo(origin)) return;
        for (Relayed.Item item : router.receive(from, relayed)) {
            int number = item.receivers().getFirst().replicaNumber();
            PeerMessage message = AddressedMessage.of(item.message()).sentTo(number);
            replicas.post(item.group(), new ReplicaInput.FromPeer(origin, message));
        }
    }

    private void receive(NodeId from, StandbyMessage message) {
        long now = host.nowNanos();
        switch (message) {
            case StandbyMessage.Delivered() -> {
                router.delivered(from);
                return;
            }
            case StandbyMessage.Heartbeat heartbeat -> {
                if (monitor.receive(now, from, heartbeat)) greet(now, from);
            }
            case StandbyMessage.Promoted(PromotionPlan plan) -> acceptor.learn(plan);
            case StandbyMessage.SendTail asked -> acceptor.send(asked);
            case StandbyMessage.TailEntries sent -> acceptor.receive(sent);
            case StandbyMessage.Request request ->
                    acceptor.respond(now, request).ifPresent(reply -> context.send(from, reply));
            case StandbyMessage.Reply reply ->
                    promotion.ifPresent(coordinator -> coordinator.receive(from, reply));
        }
        updateSite(now);
    }

    /**
     * A status text that says that this node was removed from the cluster; empty if it was not.
     * Without this text, a removed node would just show all peers as down, since they refuse it.
     */
    private Optional<String> removal() {
        return host.isRemoved() && !context.members().voters().contains(context.self)
                ? Optional.of("was removed from the cluster, and knows nothing of its members")
                : Optional.empty();
    }

    /** Whether this node waits for a promotion or a recovery to complete. */
    public boolean isFrozen() {
        return acceptor.mode() == StandbyMessage.Mode.FROZEN;
    }

    /** The nodes that only uncommitted entries add. A recovery needs them too, or their names. */
    public List<NodeId> proposedMembers() {
        return context.memberships()
                .flatMap(members -> members.ids().stream())
                .filter(node -> context.members().find(node).isEmpty())
                .distinct()
                .toList();
    }

    /** The directory without the replicas that a recovery from this node's log would give up. */
    public Directory directoryAfterProposedMoveEnds() {
        return ProposedMoveEnds.apply(
                context.first().engine().tail(), context.host.directory(), context.members());
    }

    /** Whether a promotion or a recovery has gone on without this node. */
    public boolean isLeftBehind() {
        return acceptor.mode() == StandbyMessage.Mode.FENCED;
    }

    /** Whether a peer is in another site. */
    public boolean isFar(NodeId peer) {
        return site.far().containsKey(peer);
    }

    /** What recoveries and promotions gave up, by the epochs that they began. */
    public SortedMap<Long, List<KeyspaceLoss>> losses() {
        return context.groups.isEmpty() ? new TreeMap<>() : context.first().state().losses();
    }

    /** The name of this node's site. */
    public String siteName() {
        return context.config.site();
    }

    public StandbyStatus status() {
        return context.groups.isEmpty()
                ? StandbyStatus.NONE
                : inspector.status(isolation().or(this::removal).or(this::fence));
    }

    /**
     * Switches over to a site: its members become the voters, first of group 1 and then of the
     * other groups.
     *
     * @param refused gets the reason if a switchover is unsafe now; {@code callback} is then not
     *     called
     */
    public void switchOver(String to, Consumer<String> refused, ChangeCallback callback) {
        EngineView first = context.first().engine();
        SortedSet<NodeId> voters = inspector.voters(to);
        Optional<String> why = inspector.whyNoSwitchover(to);
        if (!first.leads()) {
            callback.failed(new Failure.NotLeader(first.leader()));
        } else if (site().fence().isPresent()) {
            callback.failed(site().fence().get());
        } else if (voters.equals(first.members().nextVoters())) {
            callback.done(
                    ReplicaPosition.of(first.round(), context.first().state()), first.leader());
        } else if (why.isPresent()) {
            refused.accept(why.get());
        } else {
            var change = new MembershipChange.Switchover(voters, first.members().switchovers() + 1);
            host.post(GroupId.FIRST, new ReplicaInput.Change(change, callback));
        }
    }

    /** Begins to promote this node's site, or what is left of it. */
    public void promote(PromotionRequest request) {
        var check = new PromotionPreconditions(context, acceptor, request);
        if (check.completed().isPresent()) {
            request.callback().done(PromotionRequest.Result.ofCompleted(check.completed().get()));
            return;
        }
        Optional<String> why = whyExcluded().or(check::whyNot).or(this::whyBusy);
        if (why.isPresent()) {
            request.callback().failed(why.get(), false);
            return;
        }
        promotion =
                Optional.of(new PromotionCoordinator(context, acceptor, request, this::announce));
        tickNanos = Long.MIN_VALUE;
    }

    private Optional<String> whyExcluded() {
        boolean isFenced = acceptor.mode() == StandbyMessage.Mode.FENCED;
        return (isFenced ? isolation() : removal()).map(why -> context.self + " " + why);
    }

    private Optional<String> whyBusy() {
        return promotion
                .filter(its -> !its.hasEnded())
                .map(_ -> "another promotion is under way, which " + context.self + " leads");
    }

    private void announce(PromotionPlan plan) {
        for (NodeId voter : plan.members().ids()) {
            if (!voter.equals(context.self)) context.send(voter, new StandbyMessage.Promoted(plan));
        }
        acceptor.learn(plan);
    }

    /** Fails the promotion in progress, because the node is stopping. */
    public void stop() {
        promotion.ifPresent(coordinator -> coordinator.fail(context.self + " is restarting"));
    }
}
