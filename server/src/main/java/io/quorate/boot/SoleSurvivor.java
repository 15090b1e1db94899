package io.quorate.boot;

import io.quorate.adapter.rocks.StoreListener;
import io.quorate.core.NodeId;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Home;
import io.quorate.core.engine.Durable;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Promise;
import io.quorate.core.engine.Recovered;
import io.quorate.core.engine.Target;
import io.quorate.replica.Footing;
import io.quorate.replica.journal.Append;
import io.quorate.replica.journal.JournalDamaged;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Recovers from the loss of a quorum by making one member the only member, like etcd's {@code --force-new-cluster}. It keeps the whole log of
 * each group, including entries that only the lost members may have acknowledged, and continues
 * with itself as the only member. The others count as removed, so their ids cannot be used again.
 * No majority decides this. It is for operators who know that the disks of the others are gone for
 * good.
 */
final class SoleSurvivor {

    /** What the journal holds of one consensus group. */
    record GroupLog(GroupId group, EngineKind engine, Recovered found) {

        GroupLog {
            found = asLog(engine, found);
        }
    }

    private SoleSurvivor() {}

    /**
     * Makes the node the only member. It must be down.
     *
     * @return the result, as one line for the operator
     * @throws CannotStart if the node runs or has no usable data; nothing has then changed
     */
    static String make(KvdConfig given) throws CannotStart {
        if (given.cluster().restoreFrom().isPresent()) {
            throw new CannotStart("--sole-survivor and --restore-from exclude each other");
        }
        refuseWithoutData(given.node().dataDir());
        KvdConfig config = ItsCluster.of(given);
        Storage storage = Storage.open(config, StoreListener.NOBODY);
        try {
            return make(config, storage);
        } catch (IOException | JournalDamaged failed) {
            throw new CannotStart("cannot use the data directory: " + failed.getMessage(), failed);
        } finally {
            close(storage);
        }
    }

    /** A typo in {@code --data-dir} must not make a data directory. */
    private static void refuseWithoutData(Path dataDir) throws CannotStart {
        try {
            if (DataDirectory.clusterId(dataDir).isEmpty()) throw noDataIn(dataDir);
        } catch (DataDirectoryRefused refused) {
            throw new CannotStart(refused.getMessage(), refused);
        }
    }

    private static CannotStart noDataIn(Path dataDir) {
        return new CannotStart("there is no data in " + dataDir);
    }

    /** Groups in which the node is alone already stay as they are, so a second run is harmless. */
    private static String make(KvdConfig config, Storage storage)
            throws IOException, JournalDamaged, CannotStart {
        NodeId self = config.id();
        refuseUnfit(storage);
        var first = new GroupLog(GroupId.FIRST, config.consensus().engine(), storage.recovered());
        List<GroupLog> logs = new ArrayList<>(List.of(first));
        List<String> notJoined = new ArrayList<>();
        for (Home home : storage.roster().directory().homes()) {
            if (!(home.route() instanceof Route.InGroup route)) continue;
            var log =
                    new GroupLog(
                            home.group(), route.engine(), recovered(config, storage, home, route));
            if (!members(log.found).voters().contains(self)) notJoined.add(home.keyspace().name());
            logs.add(log);
        }
        List<Append> appends = records(self, logs);
        if (appends.isEmpty()) return self + " is already the only member";
        storage.journal().write(appends);
        LogId last = last(first.found);
        return self
                + " is now the only member"
                + (appends.size() > 1 ? " of " + appends.size() + " groups" : "")
                + ", and has kept its log up to entry "
                + last.index()
                + " of term "
                + last.term()
                + (notJoined.isEmpty()
                        ? ""
                        : ". It had no vote in " + notJoined + ", and may lack their keys")
                + ". Start it as usual, then add new members under new names";
    }

    /**
     * The journal records that make a node the only member of its groups.
     *
     * @param logs that of group 1 first
     */
    static List<Append> records(NodeId self, List<GroupLog> logs) throws CannotStart {
        Members alone = alone(self, members(logs.getFirst().found));
        List<Append> appends = new ArrayList<>();
        for (GroupLog log : logs) {
            goOnAlone(log.group, log.engine, log.found, alone).ifPresent(appends::add);
        }
        return appends;
    }

    private static Recovered recovered(
            KvdConfig config, Storage storage, Home home, Route.InGroup route)
            throws IOException, JournalDamaged {
        GroupStorage group =
                GroupStorage.open(
                        config,
                        storage.budgets(),
                        StoreListener.NOBODY,
                        home,
                        route,
                        storage.roster().epoch(),
                        GroupStorage.Log.in(storage.journal(), config.id()));
        group.shelf().close();
        return group.recovered();
    }

    /** The members of every group from now on. */
    private static Members alone(NodeId self, Members members) throws CannotStart {
        Optional<Member> here = members.find(self);
        if (here.isEmpty()) {
            throw new CannotStart(self + " is not one of the members " + members.ids());
        }

        var alone = new Target(new TreeMap<>(Map.of(self, here.get().address())), new TreeMap<>());
        return members.towards(alone).settled();
    }

    /** The records that make the node a group's only member; empty if it is. */
    private static Optional<Append> goOnAlone(
            GroupId group, EngineKind engine, Recovered found, Members alone) throws CannotStart {
        refuseHole(found);
        if (members(found).ids().equals(alone.ids())) return Optional.empty();
        NodeId self = alone.ids().first();
        LogId last = last(found);
        // A snapshot can be durable before the term that came with it.
        long term = Math.max(found.promise().round(), last.term()) + 1;
        Entry entry = alone.entry(term, last.index() + 1);
        List<Durable> records = new ArrayList<>();
        records.add(new Durable.Promised(new Promise(term, Optional.of(self))));
        switch (engine) {
            case RAFT -> {
                if (!found.tailFollows()) records.add(new Durable.Rebased(found.base()));
                records.add(new Durable.Written(List.of(entry)));
            }
            case PAXOS -> {
                // Only a chosen membership counts, so the whole log is declared chosen.
                long base = found.base().index();
                if (found.acceptances().learned() < base) records.add(new Durable.Superseded(base));
                records.add(new Durable.Truncated(entry.index()));
                records.add(new Durable.Written(List.of(entry)));
                records.add(new Durable.Learned(entry.index()));
            }
        }
        return Optional.of(new Append(group, records));
    }

    /** The log of Paxos is its slots up to the first gap. */
    private static Recovered asLog(EngineKind engine, Recovered found) {
        if (engine == EngineKind.RAFT) return found;
        long last = Math.max(found.base().index(), found.acceptances().learned());
        List<Entry> log = new ArrayList<>();
        for (Entry entry : found.tail()) {
            if (entry.index() > last + 1) break;
            log.add(entry);
            last = entry.index();
        }
        return new Recovered(
                found.promise(),
                found.base(),
                found.members(),
                found.skipped(),
                log,
                true,
                found.hole(),
                found.acceptances());
    }

    private static List<Entry> tail(Recovered found) {
        return found.tailFollows() ? found.tail() : List.of();
    }

    private static LogId last(Recovered found) {
        if (!tail(found).isEmpty()) return tail(found).getLast().id();
        List<LogId> skipped = found.skipped().lastOfTerms();
        return skipped.isEmpty() ? found.base() : skipped.getLast();
    }

    /** The members according to the newest entry that names them, anywhere in the log. */
    private static Members members(Recovered found) {
        Members members = found.members();
        for (Entry entry : found.skipped().memberships()) members = Members.of(entry);
        for (Entry entry : tail(found)) {
            if (entry.kind() == Entry.Kind.MEMBERSHIP) members = Members.of(entry);
        }
        return members;
    }

    private static void refuseUnfit(Storage storage) throws CannotStart {
        Recovered found = storage.recovered();
        if (storage.ties().footing() instanceof Footing.Refused(NodeId by)) {
            throw new CannotStart(
                    "this node has lost its data directory ("
                            + by
                            + " knows it by another one): run --sole-survivor on a member that has"
                            + " its disk");
        }
        refuseHole(found);
        if (found.base().index() == 0 && found.tail().isEmpty()) {
            throw noDataIn(storage.directory().path());
        }
    }

    private static void refuseHole(Recovered found) throws CannotStart {
        if (found.hole().isEmpty()) return;
        throw new CannotStart(
                "the journal has lost records, and no other member could repair it afterwards:"
                        + " restore a snapshot instead");
    }

    private static void close(Storage storage) throws CannotStart {
        try {
            storage.journal().close();
            storage.close();
        } catch (IOException failed) {
            throw new CannotStart("cannot close the data directory: " + failed, failed);
        }
    }
}
