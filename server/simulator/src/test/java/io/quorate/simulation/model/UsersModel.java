package io.quorate.simulation.model;

import io.quorate.core.InvariantViolation;
import io.quorate.core.access.Access;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.AccountRefusal;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Grant;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.engine.LogId;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The reference model of users in one group: the rights that each entry finds, who owns which lease
 * and client, and what became of each user's command. It passes only allowed commands on to the
 * {@link StateModel}.
 */
public final class UsersModel {

    /** The outcome of a change of accounts that was refused, for whatever reason. */
    public static final Outcome UNCHANGED =
            new Outcome.Refused(new Rejection.AccountsUnchanged(AccountRefusal.USERS_OFF));

    /** A user's command in the log, and the rights that it found. */
    public record Judgement(Command.By request, RightsModel rights, Outcome outcome) {

        public boolean isDenied() {
            return rights.judge(request) != Access.ALLOWED;
        }
    }

    /** The rights of a group from an entry on, and the revision after that entry. */
    public record Period(long revision, RightsModel rights) {}

    private final StateModel state;
    private final NavigableMap<Long, Period> periods =
            new TreeMap<>(Map.of(0L, new Period(0, new RightsModel())));
    private final NavigableMap<Long, Judgement> judgements = new TreeMap<>();
    private final Map<Long, Long> leaseOwners = new TreeMap<>();
    private final Map<Long, Long> clientOwners = new TreeMap<>();
    private final Map<Command.Once, Outcome> cachedOutcomes = new HashMap<>();

    /** The user who has made each write, by its client and sequence number. */
    private final Map<List<Long>, Long> writers = new HashMap<>();

    /** Those of group 1, by version. All groups of a cluster share the map. */
    private Map<Long, RightsModel> versions = new TreeMap<>(Map.of(0L, now()));

    private boolean isOfFirstGroup = true;

    UsersModel(StateModel state) {
        this.state = state;
    }

    /** This group gets its rights from group 1. */
    void follow(UsersModel first) {
        versions = first.versions;
        isOfFirstGroup = false;
    }

    /** Replays the commands of a backup, whose copies are those of the old cluster. */
    void restore(UsersModel old, Runnable replay) {
        Map<Long, RightsModel> own = versions;
        if (!isOfFirstGroup) versions = old.versions;
        replay.run();
        versions = own;
        RightsModel restored =
                isOfFirstGroup && now().version() > 0 ? now().restored() : new RightsModel();
        periods.clear();
        judgements.clear();
        become(0, restored);
    }

    public RightsModel now() {
        return periods.lastEntry().getValue().rights();
    }

    /** The rights of group 1 at a version that it has had. */
    private RightsModel ofVersion(long version) {
        InvariantViolation.require(
                versions.containsKey(version), "no rights have the version %d", version);
        return versions.get(version);
    }

    /** The rights after an entry. */
    public RightsModel at(long index) {
        return periods.floorEntry(index).getValue().rights();
    }

    /** The periods that the entries after one index and up to another begin. */
    public Collection<Period> periods(long after, long upTo) {
        return periods.subMap(after, false, upTo, true).values();
    }

    /** The users' commands after an index. */
    public Collection<Judgement> judgementsAfter(long index) {
        return judgements.tailMap(index, false).values();
    }

    /** Whether all entries after one index and up to another are denied commands. */
    boolean areAllDenied(long after, long upTo) {
        Collection<Judgement> between = judgements.subMap(after, false, upTo, true).values();
        return between.size() == upTo - after && between.stream().allMatch(Judgement::isDenied);
    }

    /** The leases that users were granted, also ended ones, the oldest first. */
    public List<Long> leases() {
        return List.copyOf(leaseOwners.keySet());
    }

    /** The same for registered clients. */
    public List<Long> clients() {
        return List.copyOf(clientOwners.keySet());
    }

    /**
     * Takes from a copy only its version, so the copy must judge as group 1 did then. A leader that
     * knows of the end of its keyspace leaves out the grants for it.
     */
    void copy(LogId id, Accounts copy) {
        if (copy.version() <= now().version()) return;
        List<Integer> named =
                copy.roles().values().stream().flatMap(List::stream).map(Grant::keyspace).toList();
        become(
                id.index(),
                ofVersion(copy.version())
                        .keeping(keyspace ->
                                state.keyspaces().isLive(keyspace) || named.contains(keyspace)));
    }

    private void become(long index, RightsModel rights) {
        periods.put(index, new Period(state.revision(), rights));
        if (isOfFirstGroup) versions.put(rights.version(), rights);
    }

    void apply(LogId id, Command.By request) {
        RightsModel rights = now();
        Access access = rights.judge(request);
        Outcome outcome =
                access == Access.ALLOWED
                        ? execute(id, request)
                        : new Outcome.Refused(denial(request, access));
        judgements.put(id.index(), new Judgement(request, rights, outcome));
    }

    /** A user who lost a right must not be told that a change which took effect was not done. */
    private Rejection denial(Command.By request, Access access) {
        boolean wasDone =
                request.command() instanceof Command.Once once
                        && state.clients().all().containsKey(once.client())
                        && !isForeign(request, clientOwners, once.client())
                        && cachedOutcomes.containsKey(once)
                        && !isOfAnotherUser(request, once)
                        && !(cachedOutcomes.get(once) instanceof Outcome.Refused);
        return wasDone && access == Access.DENIED
                ? new Rejection.ResponseWithheld()
                : new Rejection.Forbidden(access);
    }

    private Outcome execute(LogId id, Command.By request) {
        long owner = now().isEnabled() ? request.caller().user() : 0;
        Outcome outcome =
                switch (request.command()) {
                    case Command.ChangeAccounts(AccountChange change) -> change(id, change);
                    case Command.Write write -> write(id, request, write);
                    case Command.Once once ->
                            isForeign(request, clientOwners, once.client())
                                    ? unknownClient(once.client())
                                    : once(id, request, once, owner);
                    case Command.KeepAliveClient(long client)
                            when isForeign(request, clientOwners, client) ->
                            unknownClient(client);
                    case Command.UnregisterClient(long client)
                            when isForeign(request, clientOwners, client) ->
                            unknownClient(client);
                    case Command.KeepAliveLease(long lease)
                            when isForeign(request, leaseOwners, lease) ->
                            LeaseModel.unknown(lease);
                    case Command.LeaseTimeToLive(long lease)
                            when isForeign(request, leaseOwners, lease) ->
                            LeaseModel.unknown(lease);
                    case Command.RevokeLease(long lease)
                            when isForeign(request, leaseOwners, lease) ->
                            LeaseModel.unknown(lease);
                    case Command other -> state.outcome(id, other);
                };
        if (outcome instanceof Outcome.Registered(long client)) clientOwners.put(client, owner);
        if (outcome instanceof Outcome.Leased leased)
            leaseOwners.putIfAbsent(leased.lease(), owner);
        return outcome;
    }

    private Outcome change(LogId id, AccountChange change) {
        Optional<RightsModel> next =
                now().after(change, state.revision() + 1, state.keyspaces()::isLive);
        if (next.isEmpty()) return UNCHANGED;
        if (next.get().version() > state.revision()) state.nextRevision();
        become(id.index(), next.get());
        return new Outcome.Nothing();
    }

    /**
     * Only single puts without a fence have leases. A missing keyspace counts first, but for a
     * lock.
     */
    private Outcome write(LogId id, Command.By request, Command.Write write) {
        if (write instanceof Command.Put put && isForeign(request, leaseOwners, put.lease())) {
            boolean isLockOfLiveLease =
                    request.purpose() == Command.Purpose.LOCK && state.leases().isLive(put.lease());
            if (isLockOfLiveLease || state.keyspaces().isLive(put.keyspace()))
                return LeaseModel.unknown(put.lease());
        }
        return state.outcome(id, write);
    }

    private Outcome once(LogId id, Command.By request, Command.Once once, long owner) {
        return switch (state.clients().decide(once, state.time())) {
            case ClientTableModel.Verdict.Do _ -> {
                cachedOutcomes.put(
                        once, write(id, request, CommandCodec.decodeWrite(once.change())));
                state.clients().did(once);
                writers.put(List.of(once.client(), once.sequence()), owner);
                yield cachedOutcomes.get(once);
            }
            case ClientTableModel.Verdict.Again _,
                    ClientTableModel.Verdict.Refuse(Rejection.SequenceReused _)
                    when isOfAnotherUser(request, once) ->
                    unknownClient(once.client());
            case ClientTableModel.Verdict.Again _ -> cachedOutcomes.get(once);
            case ClientTableModel.Verdict.Refuse(Rejection why) -> new Outcome.Refused(why);
        };
    }

    /** Several users may share a client. An outcome is only for the one who has made the write. */
    private boolean isOfAnotherUser(Command.By request, Command.Once once) {
        return isForeign(request, writers, List.of(once.client(), once.sequence()));
    }

    private <K> boolean isForeign(Command.By request, Map<K, Long> owners, K id) {
        return !now().sees(request.caller(), owners.getOrDefault(id, 0L));
    }

    private static Outcome unknownClient(long client) {
        return new Outcome.Refused(new Rejection.UnknownClient(client));
    }
}
