package io.quorate.client.core;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * What a client knows about one consensus group: its leader, and how many calls wait to retry. All
 * calls to the group share this object. All groups share one list of endpoints, which holds the
 * configured addresses and the addresses learned from members. Owned by one thread.
 */
public final class Routing {

    /** The most addresses a client knows. Each call marks the tried ones in a 64-bit mask. */
    public static final int ADDRESSES_MAX = 64;

    /** A call's initial backoff once every endpoint has refused it. Excludes jitter. */
    public static final long PAUSE_FIRST_NANOS = 10_000_000L;

    /** The longest backoff before a retry, unless many calls are waiting to retry. */
    public static final long PAUSE_MAX_NANOS = 50_000_000L;

    /** The longest backoff when many calls wait to retry. A backoff ends once any call succeeds. */
    public static final long PAUSE_CROWDED_MAX_NANOS = 200_000_000L;

    /**
     * How long a connection may be unused before the client closes it. NAT gateways and load
     * balancers drop idle connections without notice. A write sent on a dropped connection would
     * have an unknown outcome.
     */
    public static final long UNUSED_NANOS_MAX = 5_000_000_000L;

    /**
     * How long the client sends its calls through other members after it first fails to reach the
     * leader. Then it tries the leader again. This time doubles with each further failure. It
     * starts short, because the first connection may just have been slow.
     */
    static final long FORWARDING_NANOS_FIRST = 1_000_000_000L;

    static final long FORWARDING_NANOS_MAX = 30_000_000_000L;

    /**
     * The connect timeout for an endpoint that did not answer its last request. It is short because
     * a DNS name may resolve to many stale addresses, and a call that is looking for the leader
     * tries them all.
     */
    private static final long SILENT_CONNECT_TIMEOUT_NANOS = 50_000_000L;

    /**
     * A call's backoff is multiplied by {@code 1 + waiting calls / CROWD}, so that the total retry
     * rate stays bounded when many calls wait.
     */
    private static final int CROWD = 16;

    /** The delay after a failover before the client retries its first (nearest) endpoint. */
    static final long AWAY_NANOS = 10_000_000_000L;

    /**
     * How many times in a row a call signs in again after its auth token is rejected. Once is not
     * enough, because the user may be signed out between the sign-in and the call. The limit
     * prevents an endless loop behind a proxy that overwrites the token. With a wrong password, the
     * call fails before it reaches this limit.
     */
    static final int TOKEN_RETRIES_MAX = 5;

    /**
     * After this long with no leader, the client adds the advertised addresses of all members to
     * its endpoints. That is how it finds a promoted standby site, since the old primary site never
     * has a leader again. The time is longer than an election.
     */
    static final long LEADERLESS_NANOS_MAX = 3_000_000_000L;

    private final AddressBook book;
    private final int configured;
    private final RandomGenerator random;
    private final Consumer<LeaderHint> succeeded;
    private Endpoint leader;
    private String leaderNode = "";
    private int preferred;

    /** A bit for each endpoint that failed to serve its last request for this group. */
    private long avoided;

    /** When to switch back to the first configured endpoint; empty before the first call. */
    private OptionalLong nextReturnNanos = OptionalLong.empty();

    /**
     * When the client last switched back to the first configured endpoint, which counts as the
     * nearest. Responses to requests sent before that time must not change the preferred endpoint.
     */
    private long lastReturnNanos = Long.MIN_VALUE;

    private boolean isRing;

    /** Where local reads go, because the preferred member has no replica of this placed group. */
    private Optional<Endpoint> nearestReplica = Optional.empty();

    /**
     * Among the unresponsive endpoints, the index of the one to try first. It rotates, so that an
     * endpoint that hangs cannot keep the others from being tried.
     */
    private int firstOfSilent;

    /** The id of the node that answered this client's last write; "" if there was none. */
    private String lastWriter = "";

    /** The leader, if this client cannot reach it. Other members then forward the calls. */
    private LeaderHint unreachable = LeaderHint.NONE;

    /** Until this time, calls reach the leader through other members instead of directly. */
    private long forwardedUntilNanos;

    private long forwardingNanos = FORWARDING_NANOS_FIRST;

    private int waiting;

    /** When members began to report no leader; empty once a call that needs a leader succeeds. */
    private OptionalLong leaderlessNanos = OptionalLong.empty();

    /**
     * @param addresses host:port each, the nearest first; 1 to {@link #ADDRESSES_MAX}
     * @param random draws the jitter of pauses
     */
    public Routing(List<String> addresses, RandomGenerator random) {
        this(addresses, random, successor -> {});
    }

    /** {@code succeeded} gets the new leader whenever the member that answers writes changes. */
    public Routing(List<String> addresses, RandomGenerator random, Consumer<LeaderHint> succeeded) {
        this(new AddressBook(addresses), random, succeeded);
    }

    private Routing(AddressBook book, RandomGenerator random, Consumer<LeaderHint> succeeded) {
        this.book = book;
        this.configured = book.configured().size();
        this.random = random;
        this.succeeded = succeeded;
    }

    /**
     * Creates the routing for another group. It shares the members' addresses with this one, but
     * tracks that group's own leader.
     */
    public Routing forAnotherGroup(Consumer<LeaderHint> itsSucceeded) {
        return new Routing(book, random, itsSucceeded);
    }

    /** Notes that the client has a password, so it can sign in again if its token is rejected. */
    public void useTokens() {
        book.useTokens();
    }

    /** The most consecutive retries of a call whose credential is refused. */
    int credentialRetriesMax() {
        return book.usesTokens() ? TOKEN_RETRIES_MAX : 1;
    }

    /**
     * The endpoint of an address. A new address is added to the table of endpoints. Returns empty
     * if the address is empty.
     */
    public Optional<Endpoint> endpointOf(String address) {
        return book.endpointOf(address);
    }

    /** Adds an address as an alias of a configured endpoint, such as one IP of its host name. */
    public void alsoGiven(String address) {
        book.alsoGiven(address);
    }

    /**
     * Records all members' client addresses by node id, as one member reported them. These
     * addresses may not work from the client's network. So the client uses them only when a
     * configured endpoint is unresponsive or stays without a leader.
     */
    public void learnMembers(Map<String, String> addresses) {
        book.noteMembers(addresses);
        for (Endpoint endpoint : configured()) {
            if (!book.nodeAt(endpoint).isEmpty()) continue;
            addresses.forEach((node, address) -> {
                if (address.equals(endpoint.address())) book.noteNode(endpoint, node);
            });
        }
        lookForSilent();
    }

    /** Whether some member is unresponsive at its known address, and so may have moved. */
    public boolean missesMember() {
        if (book.silent() == 0) return false;
        return book.members().isEmpty() || book.isAnySilent(book.members().values());
    }

    /**
     * If a configured endpoint is unresponsive, adds all members' advertised addresses as
     * endpoints. If the unresponsive member now advertises a different address, that address
     * becomes an alias of the configured endpoint.
     */
    private void lookForSilent() {
        for (Endpoint endpoint : configured()) {
            if (!book.isSilent(endpoint)) continue;
            book.members().values().forEach(this::endpointOf);
            String moved = book.members().getOrDefault(book.nodeAt(endpoint), "");
            if (!moved.isEmpty() && !moved.equals(endpoint.address())) alsoGiven(moved);
        }
    }

    /** The configured endpoints. */
    public List<Endpoint> configured() {
        return book.configured();
    }

    /** Whether an endpoint did not answer its last request. */
    public boolean isSilent(Endpoint endpoint) {
        return book.isSilent(endpoint);
    }

    /**
     * Whether an endpoint may be a load balancer, so that reconnecting may reach another member.
     * Any configured endpoint may be one, unless its address is that of exactly one member.
     */
    public boolean mayBeBalanced(Endpoint endpoint) {
        return endpoint.index() < configured
                && Collections.frequency(book.members().values(), endpoint.address()) != 1;
    }

    /** Whether an endpoint seems to be a load balancer in front of several members. */
    boolean seemsBalanced(Endpoint endpoint) {
        return mayBeBalanced(endpoint) && book.members().size() > 1;
    }

    /** Whether the member at an endpoint failed to serve the last request, or is unresponsive. */
    public boolean isTroubled(Endpoint endpoint) {
        return book.isSilent(endpoint) || !isUntried(endpoint, avoided);
    }

    /**
     * Marks the group as a quorum keyspace, which has no leader. Calls to the group stick to the
     * member that answered the last write, but only for a while.
     */
    public void markAsRing() {
        isRing = true;
    }

    /** The cluster for which requests are meant; 0 until a member has named it. */
    public long clusterId() {
        return book.clusterId();
    }

    /** Records the cluster id that a member reported. Only the first one counts. */
    public void met(long itsCluster) {
        book.met(itsCluster);
    }

    /** Records the cluster id and the epoch of a response. */
    public void met(long itsCluster, long epoch) {
        book.met(itsCluster, epoch);
    }

    /** The highest epoch seen. The epoch rises at each restore or disaster failover. */
    public long epoch() {
        return book.epoch();
    }

    /**
     * Records that an endpoint belongs to another cluster and so rejected a request. If all
     * responsive endpoints do so, the cluster was replaced, as after a restore from a backup, and
     * the client switches to the new one. Only a configured endpoint can trigger the switch. An
     * address from a leader hint cannot, because it may lead this client to a different machine
     * than the hint's sender meant.
     *
     * @param itsCluster the endpoint's cluster id; 0 if it did not name one
     */
    void noteOtherCluster(Endpoint endpoint, long itsCluster) {
        notLeading(endpoint);
        if (itsCluster == clusterId()) return;
        book.markForeign(endpoint);
        boolean isGiven = endpoint.index() < configured;
        if (itsCluster == 0 || !isGiven || book.trustsAny()) return;
        book.adoptForeignCluster(itsCluster);
    }

    /** The leader that the client last heard of. */
    public LeaderHint leader() {
        return leader == null ? LeaderHint.NONE : new LeaderHint(leaderNode, leader.address());
    }

    /**
     * The endpoint that a call tries next. First comes the leader, if that helps the call. Then
     * come the configured endpoints, starting with the one that last worked, and then those learned
     * from leader hints. Endpoints that recently failed to serve a request come after these, unless
     * the call is a local read. Unresponsive endpoints come last, so that one that hangs does not
     * delay every call.
     *
     * @param tried a bit for each endpoint that the call has asked in this round
     */
    Optional<Endpoint> next(CallKind kind, long tried) {
        boolean isLocal = isLocal(kind);
        boolean anywhere = kind != CallKind.ASK_ONE && (!isLocal || book.hasForeign());
        boolean knowsLeader = leader != null && book.has(leader);
        if (anywhere && knowsLeader && isUntried(leader, tried)) return Optional.of(leader);
        if (isLocal && nearestReplica.isPresent() && isUsable(nearestReplica.get(), tried))
            return nearestReplica;
        if (isLocal || avoided == 0) return nextOf(tried, anywhere);
        return nextOf(tried | avoided | book.silent(), anywhere).or(() -> nextOf(tried, anywhere));
    }

    private boolean isUsable(Endpoint endpoint, long tried) {
        return book.has(endpoint) && book.isTrusted(endpoint) && isUntried(endpoint, tried);
    }

    private static boolean isLocal(CallKind kind) {
        return kind == CallKind.LOCAL_READ || kind == CallKind.SLOW_LOCAL_READ;
    }

    private Optional<Endpoint> nextOf(long tried, boolean anywhere) {
        for (int i = 0; i < book.size(); i++) {
            Endpoint next = book.get(i < configured ? (preferred + i) % configured : i);
            if (isEligible(next, tried | book.silent(), anywhere)) return Optional.of(next);
        }
        for (int i = 0; i < book.size(); i++) {
            Endpoint next = book.get((firstOfSilent + i) % book.size());
            if (isEligible(next, tried, anywhere)) return Optional.of(next);
        }
        return Optional.empty();
    }

    private boolean isEligible(Endpoint endpoint, long excluded, boolean anywhere) {
        return isUntried(endpoint, excluded)
                && (anywhere || endpoint.index() < configured || book.isAlsoGiven(endpoint));
    }

    /** The endpoint that a watch tries next. Any member will do; responsive ones come first. */
    Optional<Endpoint> nextOfAll(long tried) {
        return nextOf(tried, true);
    }

    /** A random time between half of the given one and all of it. */
    long jittered(long nanos) {
        return nanos / 2 + random.nextLong(nanos / 2 + 1);
    }

    static boolean isUntried(Endpoint endpoint, long tried) {
        return (tried & 1L << endpoint.index()) == 0;
    }

    /** Whether the client takes this endpoint for the leader. */
    boolean isLeader(Endpoint endpoint) {
        return leader != null && leader.address().equals(endpoint.address());
    }

    /**
     * Sends local reads to this address, which a member without a replica of the group has named.
     */
    public void learnNearestReplica(String address) {
        nearestReplica = endpointOf(address);
    }

    /** Adopts a leader hint. The client trusts it until that address fails. */
    Optional<Endpoint> learnLeader(LeaderHint hint) {
        Optional<Endpoint> named = endpointOf(hint.address());
        named.ifPresent(endpoint -> {
            leader = endpoint;
            leaderNode = hint.node();
            book.noteNode(endpoint, hint.node());
        });
        return named;
    }

    /**
     * Where to retry a request that a non-leader rejected. Normally that is the leader named in the
     * rejection. If the client cannot reach that leader, it retries at the rejecting member, which
     * then forwards the request. A local read goes to the nearest replica, if a member has named
     * one. Empty if the named leader is unknown or was already tried.
     *
     * @param isHandedOn whether the member was asked to forward the rejected request
     * @param tried a bit mask, by index, of the endpoints already asked in this round
     */
    Optional<Endpoint> follow(
            long nowNanos,
            CallKind kind,
            Endpoint asked,
            Input.Refused refused,
            boolean isHandedOn,
            long tried) {
        notLeading(asked);
        // A member that was asked to forward the call, but refused, cannot reach the leader. Avoid
        // that member.
        if (isHandedOn) avoid(nowNanos, asked);
        if (isLocal(kind) && nearestReplica.isPresent()) {
            if (isUsable(nearestReplica.get(), tried)) return nearestReplica;
            nearestReplica = endpointOf(refused.hint().address());
        }
        if (!isHandedOn && isOutOfReach(nowNanos, asked, refused)) return Optional.of(asked);
        Optional<Endpoint> leader =
                endpointOf(refused.hint().address()).filter(named -> isUntried(named, tried));
        if (leader.isPresent()) learnLeader(refused.hint());
        return leader;
    }

    /**
     * Whether a redirect names a leader that this client cannot reach. That is so if the address is
     * unknown or unresponsive, or leads back to the redirecting member. The client then asks
     * members to forward its calls for a while, before it tries the leader's address again.
     */
    private boolean isOutOfReach(long nowNanos, Endpoint asked, Input.Refused refused) {
        if (refused.reason() != Reason.NOT_LEADER) return false;
        Optional<Endpoint> named = endpointOf(refused.hint().address());
        if (named.isPresent() && !named.get().equals(asked) && book.isTrusted(named.get()))
            return false;
        named.ifPresent(book::trust);
        if (!isHandedOn(nowNanos)) {
            forwardedUntilNanos = nowNanos + forwardingNanos;
            forwardingNanos = Math.min(2 * forwardingNanos, FORWARDING_NANOS_MAX);
        }
        unreachable = refused.hint();
        return true;
    }

    /** The id and, if known, the address of the leader that answered a forwarded call. */
    LeaderHint hintOf(String node) {
        return node.equals(unreachable.node())
                ? unreachable
                : new LeaderHint(node, book.members().getOrDefault(node, ""));
    }

    /** Whether members should forward calls to the leader, instead of redirecting the client. */
    public boolean isHandedOn(long nowNanos) {
        return !unreachable.node().isEmpty() && nowNanos - forwardedUntilNanos < 0;
    }

    /** Records {@code node} as leader: it answered a write that was sent to {@code asked}. */
    void writeAnswered(Endpoint asked, long askedNanos, String node) {
        leaderlessNanos = OptionalLong.empty();
        if (!node.equals(unreachable.node())) unreachable = LeaderHint.NONE;
        if (isRing && askedNanos < lastReturnNanos) return;
        if (isLeader(asked) && node.equals(leaderNode) && node.equals(lastWriter)) return;
        leader = asked;
        leaderNode = node;
        String knownAs = book.nodeAt(asked);
        if (knownAs.isEmpty() || knownAs.equals(node) || isRing) {
            book.noteNode(asked, node);
        } else if (unreachable.node().isEmpty()) {
            book.endpointOfNode(node).filter(book::isTrusted).ifPresent(its -> leader = its);
        }
        if (!lastWriter.isEmpty() && !lastWriter.equals(node)) succeeded.accept(leader());
        lastWriter = node;
    }

    /**
     * Records that a read succeeded, and prefers its endpoint for later reads. A linearizable read
     * at the leader does not change the preferred endpoint, because that read had no choice of
     * endpoint.
     */
    void readAnswered(CallKind kind, Endpoint asked, long askedNanos, String node) {
        book.noteNode(asked, node);
        if (kind == CallKind.LINEARIZABLE_READ) leaderlessNanos = OptionalLong.empty();
        if (askedNanos < lastReturnNanos) return;
        boolean wasAskedAsLeader = kind == CallKind.LINEARIZABLE_READ && isLeader(asked);
        if (asked.index() < configured && !wasAskedAsLeader) preferred = asked.index();
    }

    /** Marks an endpoint as unresponsive. Others are tried first until it answers. */
    void failed(Endpoint endpoint) {
        notLeading(endpoint);
        book.markSilent(endpoint);
        if (endpoint.index() == preferred) preferred = (preferred + 1) % configured;
        firstOfSilent = endpoint.index() + 1;
        lookForSilent();
    }

    /** Records a rejection. If the cause may lie with that member, it is avoided for a while. */
    void refused(long nowNanos, Endpoint endpoint, Outcome outcome, Reason reason) {
        responded(endpoint);
        boolean isUnready =
                reason.remedy() == RetryAction.ANOTHER_MEMBER || reason == Reason.BEHIND;
        if (outcome == Outcome.UNKNOWN || isUnready) avoid(nowNanos, endpoint);
        if (reason != Reason.NO_LEADER) return;
        if (leaderlessNanos.isEmpty()) leaderlessNanos = OptionalLong.of(nowNanos);
        if (nowNanos - leaderlessNanos.getAsLong() >= LEADERLESS_NANOS_MAX)
            book.members().values().forEach(this::endpointOf);
    }

    /**
     * Makes calls try this endpoint last, until it serves a request or the client next switches
     * back to the first configured (nearest) endpoint. The client switches back periodically.
     */
    void avoid(long nowNanos, Endpoint endpoint) {
        notLeading(endpoint);
        if (book.has(endpoint)) avoided |= 1L << endpoint.index();
        nextReturnNanos = OptionalLong.of(nowNanos + AWAY_NANOS);
    }

    /** Periodically switches back to the first configured endpoint after a failover. */
    void returnIfDue(long nowNanos) {
        if (nextReturnNanos.isPresent()) {
            if (nowNanos - nextReturnNanos.getAsLong() < 0) return;
            lastReturnNanos = nowNanos;
            preferred = 0;
            avoided = 0;
            nearestReplica = Optional.empty();
            if (isRing && leader != null) notLeading(leader);
        }
        nextReturnNanos = OptionalLong.of(nowNanos + AWAY_NANOS);
    }

    /** How long to wait for a connection to this endpoint before trying another endpoint. */
    long connectTimeoutNanos(Endpoint endpoint) {
        return book.isSilent(endpoint) && !isLeader(endpoint)
                ? SILENT_CONNECT_TIMEOUT_NANOS
                : CallMachine.CONNECT_PATIENCE_NANOS;
    }

    /** Records that an endpoint has answered, so that it is no longer avoided. */
    void responded(Endpoint endpoint) {
        book.trust(endpoint);
        avoided &= ~(1L << endpoint.index());
    }

    /** Forgets the cached leader if it is this endpoint. */
    void notLeading(Endpoint endpoint) {
        if (isLeader(endpoint)) {
            leader = null;
            leaderNode = "";
        }
    }

    /** Returns the jittered backoff before a call's retry, and increments {@code waiting}. */
    long pauseNanos(int rounds) {
        long pause = PAUSE_MAX_NANOS;
        if (rounds < 8) pause = Math.min(pause, PAUSE_FIRST_NANOS << (rounds - 1));
        long stretched = pause * (1 + waiting / CROWD);
        long bounded = Math.min(stretched, PAUSE_CROWDED_MAX_NANOS);
        waiting++;
        return jittered(bounded);
    }

    void pauseEnded() {
        waiting--;
    }

    boolean anyoneWaits() {
        return waiting > 0;
    }
}
