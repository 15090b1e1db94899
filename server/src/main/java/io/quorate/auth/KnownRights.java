package io.quorate.auth;

import io.quorate.core.access.Access;
import io.quorate.core.access.Accounts;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Privileges;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.table.KeyspaceTable;
import io.quorate.replica.placement.NodeReports;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What this node knows of the users, roles and keyspaces. The knowledge comes from the state of all
 * consensus groups that the node hosts. Used on the event loop.
 */
public final class KnownRights {

    /**
     * The id that stands for an unknown keyspace. Only a grant on all keyspaces applies to this id.
     */
    static final int NO_KEYSPACE = -1;

    private record Lookup(Accounts accounts, Caller caller, Optional<Privileges> found) {}

    /**
     * An index of the keyspaces, by name and by id. It is built from a {@link Directory}, the
     * cluster's record of which group holds each keyspace.
     */
    private record Index(
            Directory directory,
            Map<String, SelectedKeyspace> byName,
            Map<Integer, SelectedKeyspace> byId) {

        static Index of(Directory directory) {
            var index = new Index(directory, new HashMap<>(), new HashMap<>());
            for (KeyspaceLocation location : directory.locations()) {
                Keyspace listed = location.keyspace();
                var keyspace =
                        new SelectedKeyspace(
                                listed.id(),
                                listed.name(),
                                location.group(),
                                location.ring().isPresent());
                index.byName.putIfAbsent(listed.name(), keyspace);
                index.byId.putIfAbsent(listed.id(), keyspace);
            }
            return index;
        }
    }

    private Index index = Index.of(Directory.EMPTY);
    private Lookup last = new Lookup(Accounts.NONE, Caller.ANONYMOUS, Optional.empty());
    private final Map<GroupId, KeyValueMachine> otherGroups = new HashMap<>();
    private final Supplier<Directory> directory;

    /**
     * The state machine of group 1, which stores the users. Keeping it in a field, and not in the
     * map with the other groups, saves a dozen map lookups per call.
     */
    private Optional<KeyValueMachine> first = Optional.empty();

    private Optional<NodeReports> reports = Optional.empty();

    /**
     * Creates an instance that knows no group's state yet.
     *
     * @param directory supplies this node's newest record of which group holds each keyspace
     */
    KnownRights(Supplier<Directory> directory) {
        this.directory = directory;
    }

    void add(GroupId group, KeyValueMachine state) {
        if (group.isFirst()) first = Optional.of(state);
        else otherGroups.put(group, state);
    }

    /**
     * Sets the source of other nodes' status reports. The reports are needed for groups that have
     * no replica on this node. They show which version of the users and roles each of those groups
     * has applied.
     */
    public void follow(NodeReports ofNodes) {
        reports = Optional.of(ofNodes);
    }

    void remove(GroupId group) {
        if (group.isFirst()) first = Optional.empty();
        else otherGroups.remove(group);
    }

    /**
     * The users and roles as stored in the metadata group (group 1). Only this version has the
     * hashes of passwords and API keys; the copies in other groups lack them.
     */
    public Accounts first() {
        return first.isPresent() ? first.get().accounts() : Accounts.NONE;
    }

    /**
     * Like {@link Accounts#authorize}, but caches the last caller's privileges, because calls come
     * in bursts and each is checked several times.
     */
    @SuppressWarnings("ReferenceEquality") // Each change of the accounts makes a new instance.
    Access authorize(Accounts accounts, Caller caller, Predicate<Privileges> required) {
        if (!accounts.isEnabled()) return Access.ALLOWED;
        Lookup known = last;
        if (known.accounts != accounts || !known.caller.equals(caller)) {
            known = new Lookup(accounts, caller, accounts.privileges(caller));
            last = known;
        }
        return known.found.isPresent()
                ? known.found.get().authorize(required)
                : Access.UNAUTHENTICATED;
    }

    /**
     * The users and roles to use when authorizing a call to a group. The metadata group (group 1)
     * holds the original users and roles, and every other group holds a copy. This node's replica
     * of either group can lag, so this method returns the newer of the original and the given
     * group's copy.
     */
    Accounts newest(GroupId group) {
        return group.isFirst() ? first() : first().orNewer(ofOtherGroup(group));
    }

    private Accounts ofOtherGroup(GroupId group) {
        KeyValueMachine state = otherGroups.get(group);
        return state == null ? Accounts.NONE : state.accounts();
    }

    long appliedIndex() {
        return first.orElseThrow().applied().index();
    }

    public int clusterVersion() {
        return first.orElseThrow().clusterVersion();
    }

    long epoch() {
        return first.orElseThrow().epoch();
    }

    /** Whether this id names a consensus group, rather than a leaderless (quorum) keyspace. */
    boolean hasLog(GroupId group) {
        return group.isFirst()
                ? first.isPresent()
                : otherGroups.containsKey(group) || directory.get().replicasOf(group).isPresent();
    }

    /** Whether this node's copy of the cluster metadata (group 1) lists this keyspace name. */
    public boolean hasKeyspace(String name) {
        return keyspace(GroupId.FIRST, name) != NO_KEYSPACE;
    }

    /**
     * Looks up a keyspace's id by name: first in the given group, then in the metadata group (group
     * 1), which lists all keyspaces. Returns {@code NO_KEYSPACE} if the name is unknown.
     */
    int keyspace(GroupId group, String name) {
        if (name.isEmpty() || name.equals(Keyspaces.DEFAULT_NAME)) return Keyspaces.DEFAULT;
        Optional<Keyspace> own = group.isFirst() ? Optional.empty() : keyspaceOf(group);
        return own.filter(keyspace -> keyspace.name().equals(name))
                .or(() -> first.flatMap(state -> state.keyspaces().named(name)))
                .map(Keyspace::id)
                .orElse(NO_KEYSPACE);
    }

    private Optional<Keyspace> keyspaceOf(GroupId group) {
        return directory.get().find(group).map(KeyspaceLocation::keyspace);
    }

    /** Finds a keyspace of any group by its name. */
    public Optional<SelectedKeyspace> select(String name) {
        return Optional.ofNullable(index().byName.get(name))
                .or(() -> inFirstGroup(table -> table.named(name)));
    }

    Optional<SelectedKeyspace> select(int id) {
        return Optional.ofNullable(index().byId.get(id))
                .or(() -> inFirstGroup(table -> table.live(id)));
    }

    /**
     * Returns the index of keyspaces by name and by id. Rebuilds the index whenever the {@link
     * Directory} (the record of which group holds each keyspace) has changed.
     *
     * <p>The index is built from the newest directory that this node has seen. Reading the
     * directory from the local replica of the metadata group (group 1) would not be enough: that
     * replica can lag, and still list a deleted group.
     */
    @SuppressWarnings("ReferenceEquality") // Each change of the directory makes a new instance.
    private Index index() {
        Directory newest = directory.get();
        if (index.directory != newest) index = Index.of(newest);
        return index;
    }

    private Optional<SelectedKeyspace> inFirstGroup(
            Function<KeyspaceTable, Optional<Keyspace>> lookUp) {
        return first.flatMap(state -> lookUp.apply(state.keyspaces()))
                .filter(this::isInFirstGroup)
                .map(keyspace ->
                        new SelectedKeyspace(keyspace.id(), keyspace.name(), GroupId.FIRST, false));
    }

    private boolean isInFirstGroup(Keyspace listed) {
        return first.orElseThrow().directory().named(listed.name()).isEmpty();
    }

    /**
     * Whether a user may use a consensus group's leases, client registrations and revisions. All
     * keyspaces in the group share these resources.
     *
     * <p>Only group 1 needs this check. It holds the cluster's default keyspace, so a call can
     * reach it without any grant. A call to another group already requires a grant on that group's
     * keyspace.
     *
     * <p>A user with a personal default keyspace (a "home") may use group 1's resources only with a
     * grant on some keyspace in group 1. Users without a home always pass this check.
     */
    boolean sharesGroup(Privileges user, GroupId group) {
        return !user.user().hasHome()
                || !group.isFirst()
                || user.seesAny(id ->
                        select(id).filter(keyspace -> keyspace.group().isFirst()).isPresent());
    }

    /** Whether the group is dedicated to a single keyspace, and the user owns that keyspace. */
    boolean ownsGroup(Privileges user, GroupId group) {
        return keyspaceOf(group).filter(keyspace -> user.owns(keyspace.id())).isPresent();
    }

    /** Whether a user may learn that a consensus group or leaderless keyspace exists. */
    boolean sees(Privileges user, GroupId group) {
        return group.isFirst()
                || user.sees(keyspaceOf(group).map(Keyspace::id).orElse(NO_KEYSPACE));
    }

    /**
     * The names of the keyspaces whose consensus group still has an outdated copy of the users and
     * roles.
     *
     * @param version the version of the users and roles that a group must have applied
     * @param keyspaces selects the keyspaces to check, by id
     */
    public List<String> laggingKeyspaces(long version, IntPredicate keyspaces) {
        return directory.get().locations().stream()
                .filter(location -> keyspaces.test(location.keyspace().id()))
                .filter(location -> location.ring().isEmpty() && !location.isLost())
                .filter(location -> rightsVersion(location) < version)
                .map(location -> location.keyspace().name())
                .toList();
    }

    private long rightsVersion(KeyspaceLocation location) {
        long reported =
                location.placed()
                        .flatMap(set ->
                                reports.flatMap(all -> all.lastLeader(location.group(), set)))
                        .map(leader -> leader.report().rightsVersion())
                        .orElse(0L);
        return Math.max(reported, ofOtherGroup(location.group()).version());
    }
}
