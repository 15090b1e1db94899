package io.quorate.boot;

import io.quorate.adapter.rocks.StoreListener;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Durable;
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

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Makes a member of a cluster that has lost its majority the only member. It keeps its whole log,
 * including entries that only the lost members may have acknowledged, and continues with itself as
 * the only member. The others count as removed, so their ids cannot be used again. No majority
 * decides this. It is for operators who know that the disks of the others are gone for good.
 */
final class SoleSurvivor {

    private SoleSurvivor() {}

    /**
     * Does it while the node is down.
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
            return make(config.id(), storage);
        } catch (IOException failed) {
            throw new CannotStart("cannot write to the journal: " + failed.getMessage(), failed);
        } finally {
            close(storage);
        }
    }

    /** A slip in {@code --data-dir} must not make a data directory. */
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

    private static String make(NodeId self, Storage storage) throws IOException, CannotStart {
        Recovered found = storage.recovered();
        refuseUnfit(storage);
        List<Entry> tail = found.tailFollows() ? found.tail() : List.of();
        Members members = members(found, tail);
        Optional<Member> here = members.find(self);
        if (here.isEmpty()) {
            throw new CannotStart(self + " is not one of the members " + members.ids());
        }
        if (members.ids().size() == 1) return self + " is already the only member";

        var alone = new Target(new TreeMap<>(Map.of(self, here.get().address())), new TreeMap<>());
        LogId last = tail.isEmpty() ? found.base() : tail.getLast().id();
        // A snapshot can be durable before the term that came with it.
        long term = Math.max(found.promise().round(), last.term()) + 1;
        Entry entry = members.towards(alone).settled().entry(term, last.index() + 1);
        List<Durable> records = new ArrayList<>();
        records.add(new Durable.Promised(new Promise(term, Optional.of(self))));
        if (!found.tailFollows()) records.add(new Durable.Rebased(found.base()));
        records.add(new Durable.Written(List.of(entry)));
        storage.journal().write(List.of(new Append(GroupId.FIRST, records)));
        return self
                + " is now the only member, and has kept its log up to entry "
                + last.index()
                + " of term "
                + last.term()
                + ". Start it as usual, then add new members under new names";
    }

    /** The members according to the newest entry that names them, anywhere in the log. */
    private static Members members(Recovered found, List<Entry> tail) {
        Members members = found.members();
        for (Entry entry : found.skipped().memberships()) members = Members.of(entry);
        for (Entry entry : tail) {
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
        if (found.hole().isPresent()) {
            throw new CannotStart(
                    "the journal has lost records, and no other member could repair it afterwards:"
                            + " restore a snapshot instead");
        }
        if (found.base().index() == 0 && found.tail().isEmpty()) {
            throw noDataIn(storage.directory().path());
        }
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
