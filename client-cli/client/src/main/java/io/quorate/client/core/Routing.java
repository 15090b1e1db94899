package io.quorate.client.core;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * What a client knows about one group of its cluster: the leader, and how many calls wait for it.
 * All calls to the group share it, and all groups share the endpoints: the configured ones, and
 * those that members have named. Owned by one thread.
 */
public final class Routing {

    /**
     * The most addresses of one client, because a call marks those that it has asked in one {@code
     * long}.
     */
    public static final int ADDRESSES_MAX = 64;

    /** The first pause of a call after every endpoint has refused it, before jitter. */
    public static final long PAUSE_FIRST_NANOS = 10_000_000L;

    /** The longest pause of a call, if few calls wait. */
    public static final long PAUSE_MAX_NANOS = 50_000_000L;

    /** The longest pause of a call if many wait. The success of another call ends it early. */
    public static final long PAUSE_CROWDED_MAX_NANOS = 200_000_000L;

    /**
     * How long a connection may be unused before the client closes it. NAT gateways and load
     * balancers drop idle connections without notice, and a write that leaves on a dropped one has
     * an unknown outcome.
     */
    public static final long UNUSED_NANOS_MAX = 5_000_000_000L;

    /**
     * How long members forward calls before the client tries to reach the leader directly. At first
     * that is short, because a client that has just started may only have been slow to connect. It
     * doubles each time.
     */
    static final long FORWARDING_NANOS_FIRST = 1_000_000_000L;

    static final long FORWARDING_NANOS_MAX = 30_000_000_000L;

    /**
     * How long a connection may take to an endpoint that did not answer when it was asked last. A
     * name may have had many addresses that are gone, and a call without a leader asks them all.
     */
    private static final long SILENT_CONNECT_TIMEOUT_NANOS = 50_000_000L;

    /**
     * Pauses grow by their original length with each such number of waiting calls. So many calls
     * together retry no more often than a few do.
     */
    private static final int CROWD = 16;

    /** How long calls stay with another member before they try the nearest one again. */
    static final long AWAY_NANOS = 10_000_000_000L;

    /**
     * How many new tokens in a row a call tries. Its user may be signed out again between a sign-in
     * and the call, and a wrong password ends the call earlier. The limit is for a proxy that
     * replaces the token.
     */
    static final int TOKEN_RETRIES_MAX = 5;

    /**
     * For how long members may know no leader before the client asks the others at their own
     * addresses. An election takes less. A site that a promotion has fenced never has one again.
     */
    static final long LEADERLESS_NANOS_MAX = 3_000_000_000L;

    private final AddressBook book;
    private final int configured;
    private final RandomGenerator random;
    private final Consumer<LeaderHint> succeeded;
    private Endpoint leader;
    private String leaderNode = "";
    private int preferred;

    /** A bit for each endpoint that could not do its last request for this group. */
    private long avoided;

    /** When calls go to the nearest member again; empty before the first call. */
    private OptionalLong nextReturnNanos = OptionalLong.empty();

    /** When they did so last. The answer to a request from before must not lead them away again. */
    private long lastReturnNanos = Long.MIN_VALUE;

    private boolean isRing;

    /** Silent endpoints are asked in turn, so that one that hangs hides none that is back. */
    private int firstOfSilent;

    /** The node that answered the last write; empty if there was none. */
    private String lastWriter = "";

    /** The leader that this client cannot reach, so that members forward calls to it; or none. */
    private LeaderHint unreachable = LeaderHint.NONE;

    /** When to try that leader directly again. */
    private long forwardedUntilNanos;

    private long forwardingNanos = FORWARDING_NANOS_FIRST;

    private int waiting;

    /**
     * Since when members have known no leader; empty if a call that needs one was answered since.
     */
    private OptionalLong leaderlessNanos = OptionalLong.empty();

    /**
     * @param addresses host:port each, the nearest first; 1 to {@link #ADDRESSES_MAX}
     * @param random draws the jitter of pauses
     */
    public Routing(List<String> addresses, RandomGenerator random) {
        this(addresses, random, successor -> {});
    }

    /**
     * @param succeeded is notified of each leader that answers writes after another one did
     */
    public Routing(List<String> addresses, RandomGenerator random, Consumer<LeaderHint> succeeded) {
        this(new AddressBook(addresses), random, succeeded);
    }

    private Routing(AddressBook book, RandomGenerator random, Consumer<LeaderHint> succeeded) {
        this.book = book;
        this.configured = book.configured().size();
        this.random = random;
        this.succeeded = succeeded;
    }

    /** The routing of another group on the same members, which has a leader of its own. */
    public Routing forAnotherGroup(Consumer<LeaderHint> itsSucceeded) {
        return new Routing(book, random, itsSucceeded);
    }

    /** The client has a password, and signs in again after each refused token. For all groups. */
    public void useTokens() {
        book.useTokens();
    }

    /** How often in a row a call is repeated after its credential was refused. */
    int credentialRetriesMax() {
        return book.usesTokens() ? TOKEN_RETRIES_MAX : 1;
    }

    /** The endpoint of an address. Adds it if it is new, unless configured ones fill the table. */
    public Optional<Endpoint> endpointOf(String address) {
        return book.endpointOf(address);
    }

    /** Adds one of several addresses of a configured name. */
    public void alsoGiven(String address) {
        book.alsoGiven(address);
    }

    /**
     * A member has reported the client addresses of all members, by node. The client uses them only
     * when a configured endpoint is silent or stays without a leader, because its own network may
     * have other addresses.
     */
    public void learnMembers(Map<String, String> addresses) {
        book.noteMembers(addresses);
        for (Endpoint endpoint : configured()) {
            if (!book.nodeAt(endpoint).isEmpty()) continue;
            addresses.forEach(
                    (node, address) -> {
                        if (address.equals(endpoint.address())) book.noteNode(endpoint, node);
                    });
        }
        lookForSilent();
    }

    /** Whether a member does not answer where the client knows it. It may have moved. */
    public boolean missesMember() {
        if (book.silent() == 0) return false;
        return book.members().isEmpty() || book.isAnySilent(book.members().values());
    }

    /** Adds the members' own addresses. One that was at a silent endpoint takes its place. */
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
     * Whether a new connection to an endpoint may lead to another member. That is so for a
     * configured one, unless it is known as the address of one member.
     */
    public boolean mayBeBalanced(Endpoint endpoint) {
        return endpoint.index() < configured
                && Collections.frequency(book.members().values(), endpoint.address()) != 1;
    }

    /** Whether an endpoint is known to be no member's own address, and there are several. */
    boolean seemsBalanced(Endpoint endpoint) {
        return mayBeBalanced(endpoint) && book.members().size() > 1;
    }

    /** Whether the member behind an endpoint has failed its last request, or was silent. */
    public boolean isTroubled(Endpoint endpoint) {
        return book.isSilent(endpoint) || !isUntried(endpoint, avoided);
    }

    /** The group has no leader. Its calls stay with the member that wrote last, for a while. */
    public void markAsRing() {
        isRing = true;
    }

    /** The cluster for which requests are meant; 0 until a member has named it. */
    public long clusterId() {
        return book.clusterId();
    }

    /** A member has named its cluster. The first one decides. */
    public void met(long itsCluster) {
        book.met(itsCluster);
    }

    /** A member has responded in an epoch of its cluster. */
    public void met(long itsCluster, long epoch) {
        book.met(itsCluster, epoch);
    }

    /** The latest epoch of the cluster that the client has seen. */
    public long epoch() {
        return book.epoch();
    }

    /**
     * An endpoint has refused a request because it belongs to another cluster. If all endpoints
     * that answer do, another cluster has replaced this one, as after a restore from a backup. The
     * client then continues with that one. Only a configured endpoint can bring this about: an
     * address from a hint may mean another machine here than on the member that sent the hint.
     *
     * @param itsCluster its cluster; 0 if it did not name one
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
     * The endpoint that a call asks next. First comes the leader, if that helps the call, then the
     * configured endpoints, from the one that last worked on, and then those from hints. Endpoints
     * that did not answer their last request come after all others, so that one that hangs does not
     * delay every call. Before them come those that are avoided, except for local reads.
     *
     * @param tried a bit for each endpoint that the call has asked in this round
     */
    Optional<Endpoint> next(CallKind kind, long tried) {
        boolean isLocal = kind == CallKind.LOCAL_READ || kind == CallKind.SLOW_LOCAL_READ;
        boolean anywhere = kind != CallKind.ASK_ONE && (!isLocal || book.hasForeign());
        boolean knowsLeader = leader != null && book.has(leader);
        if (anywhere && knowsLeader && isUntried(leader, tried)) return Optional.of(leader);
        if (isLocal || avoided == 0) return nextOf(tried, anywhere);
        return nextOf(tried | avoided | book.silent(), anywhere).or(() -> nextOf(tried, anywhere));
    }

    private Optional<Endpoint> nextOf(long tried, boolean anywhere) {
        for (int i = 0; i < book.size(); i++) {
            Endpoint next = book.get(i < configured ? (preferred + i) % configured : i);
            if (isFit(next, tried | book.silent(), anywhere)) return Optional.of(next);
        }
        for (int i = 0; i < book.size(); i++) {
            Endpoint next = book.get((firstOfSilent + i) % book.size());
            if (isFit(next, tried, anywhere)) return Optional.of(next);
        }
        return Optional.empty();
    }

    private boolean isFit(Endpoint endpoint, long excluded, boolean anywhere) {
        return isUntried(endpoint, excluded)
                && (anywhere || endpoint.index() < configured || book.isAlsoGiven(endpoint));
    }

    /** The member that a watch asks next. Any will do; those that answered last come first. */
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

    /** A member has named the leader. The client believes it until that address fails. */
    Optional<Endpoint> learnLeader(LeaderHint hint) {
        Optional<Endpoint> named = endpointOf(hint.address());
        named.ifPresent(
                endpoint -> {
                    leader = endpoint;
                    leaderNode = hint.node();
                    book.noteNode(endpoint, hint.node());
                });
        return named;
    }

    /**
     * Where to go after a refusal of one that does not lead: to the named leader, or back to the
     * same member, which then forwards the request. Empty if this leads nowhere new.
     *
     * @param isHandedOn whether the member was to forward the refused request
     * @param tried a bit for each endpoint's index that was asked in this round
     */
    Optional<Endpoint> follow(
            long nowNanos, Endpoint asked, Input.Refused refused, boolean isHandedOn, long tried) {
        notLeading(asked);
        // The member was to forward the request, so it cannot reach the leader.
        if (isHandedOn) avoid(nowNanos, asked);
        if (!isHandedOn && isOutOfReach(nowNanos, asked, refused)) return Optional.of(asked);
        Optional<Endpoint> leader =
                endpointOf(refused.hint().address()).filter(named -> isUntried(named, tried));
        if (leader.isPresent()) learnLeader(refused.hint());
        return leader;
    }

    /**
     * Whether a member has named a leader that this client cannot reach, because the members'
     * network has other names and addresses than the client's, or because the leader's address has
     * led to this member. If so, members forward calls to the leader from now on, until it is time
     * to try the leader's address again.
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

    /** The leader that has answered a forwarded call, with its own address if that is known. */
    LeaderHint hintOf(String node) {
        return node.equals(unreachable.node())
                ? unreachable
                : new LeaderHint(node, book.members().getOrDefault(node, ""));
    }

    /** Whether members are to forward calls to the leader. */
    public boolean isHandedOn(long nowNanos) {
        return !unreachable.node().isEmpty() && nowNanos - forwardedUntilNanos < 0;
    }

    /**
     * A write was answered. The member that answered is the leader. The asked endpoint may have
     * forwarded the write to it.
     */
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
     * A read was answered by the member asked. That the leader answered a linearizable one does not
     * make it the member for local reads.
     */
    void readAnswered(CallKind kind, Endpoint asked, long askedNanos, String node) {
        book.noteNode(asked, node);
        if (kind == CallKind.LINEARIZABLE_READ) leaderlessNanos = OptionalLong.empty();
        if (askedNanos < lastReturnNanos) return;
        boolean wasAskedAsLeader = kind == CallKind.LINEARIZABLE_READ && isLeader(asked);
        if (asked.index() < configured && !wasAskedAsLeader) preferred = asked.index();
    }

    /** An endpoint does not answer. Others come first until it does. */
    void failed(Endpoint endpoint) {
        notLeading(endpoint);
        book.markSilent(endpoint);
        if (endpoint.index() == preferred) preferred = (preferred + 1) % configured;
        firstOfSilent = endpoint.index() + 1;
        lookForSilent();
    }

    /**
     * A member has refused a request. If the cause may be its own, others come first for a while.
     */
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
     * Others come first until the endpoint does a request, or the client returns to the nearest.
     */
    void avoid(long nowNanos, Endpoint endpoint) {
        notLeading(endpoint);
        if (book.has(endpoint)) avoided |= 1L << endpoint.index();
        nextReturnNanos = OptionalLong.of(nowNanos + AWAY_NANOS);
    }

    /**
     * A call begins. From time to time it tries the nearest member again, unless that is silent.
     */
    void returnIfDue(long nowNanos) {
        if (nextReturnNanos.isPresent()) {
            if (nowNanos - nextReturnNanos.getAsLong() < 0) return;
            lastReturnNanos = nowNanos;
            preferred = 0;
            avoided = 0;
            if (isRing && leader != null) notLeading(leader);
        }
        nextReturnNanos = OptionalLong.of(nowNanos + AWAY_NANOS);
    }

    /** How long a connection to an endpoint may take before another one is asked. */
    long connectTimeoutNanos(Endpoint endpoint) {
        return book.isSilent(endpoint) && !isLeader(endpoint)
                ? SILENT_CONNECT_TIMEOUT_NANOS
                : CallMachine.CONNECT_PATIENCE_NANOS;
    }

    /** An endpoint has answered. */
    void responded(Endpoint endpoint) {
        book.trust(endpoint);
        avoided &= ~(1L << endpoint.index());
    }

    /** An endpoint is not the leader, or cannot serve as one. */
    void notLeading(Endpoint endpoint) {
        if (isLeader(endpoint)) {
            leader = null;
            leaderNode = "";
        }
    }

    /** A call begins to wait. Returns for how long. */
    long pauseNanos(int rounds) {
        long pause = PAUSE_MAX_NANOS;
        if (rounds < 8) pause = Math.min(pause, PAUSE_FIRST_NANOS << (rounds - 1));
        long stretched = pause * (1 + waiting / CROWD);
        long bounded = Math.min(stretched, PAUSE_CROWDED_MAX_NANOS);
        waiting++;
        return jittered(bounded);
    }

    /** A call has stopped waiting. */
    void pauseEnded() {
        waiting--;
    }

    /** Whether any call waits for a leader. */
    boolean anyoneWaits() {
        return waiting > 0;
    }
}
