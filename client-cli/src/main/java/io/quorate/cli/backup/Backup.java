package io.quorate.cli.backup;

import io.quorate.cli.status.ClusterHealth;
import io.quorate.cli.status.MemberStatuses;
import io.quorate.client.BackupPart;
import io.quorate.client.Groups;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberStatus;
import io.quorate.client.core.Reason;
import io.quorate.wire.BackupFrame;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Writes a backup. It saves group 1, and then each group that its snapshot names, one after the
 * other.
 */
final class Backup {

    /** What to do with a state that no majority has confirmed. */
    enum Unconfirmed {
        SAVE,
        REFUSE
    }

    /** A state was refused. */
    static final class NotUpToDate extends IOException {
        private static final long serialVersionUID = 1L;
    }

    private final KvClient client;
    private final List<String> endpoints;
    private final Unconfirmed unconfirmed;
    private final SortedMap<Integer, SavedSnapshot> saved = new TreeMap<>();

    private final List<MemberStatuses.Row> members = new ArrayList<>();

    private final List<String> doubts = new ArrayList<>();

    Backup(KvClient client, List<String> endpoints, Unconfirmed unconfirmed) {
        this.client = client;
        this.endpoints = endpoints;
        this.unconfirmed = unconfirmed;
    }

    /** The snapshots that were written, by group. */
    SortedMap<Integer, SavedSnapshot> saved() {
        return saved;
    }

    /** Whether each of them has all writes that were acknowledged before the backup began. */
    boolean isUpToDate() {
        return doubts.isEmpty();
    }

    /** Why not, for each keyspace that may lack some. */
    List<String> doubts() {
        return doubts;
    }

    void writeTo(OutputStream out) throws IOException {
        BackupPart first = writeFirst(out);
        for (var other : first.otherGroups().entrySet()) {
            Optional<HeldSnapshot> taken = take(first, other.getKey(), other.getValue());
            if (taken.isEmpty()) {
                BackupFrame.writeEnded(out);
                continue;
            }
            try (HeldSnapshot held = taken.get()) {
                checkUpToDate(held);
                saved.put(other.getKey(), held.writeTo(out));
            }
        }
        out.flush();
    }

    private BackupPart writeFirst(OutputStream out) throws IOException {
        KvClient first = client.inGroup(Groups.FIRST);
        MemberStatuses cluster = MemberStatuses.require(first, endpoints);
        members.addAll(cluster.members());
        MemberStatus asked = cluster.statuses().getFirst();
        boolean hasLeader =
                cluster.statuses().stream().anyMatch(status -> !status.leader().isEmpty());
        OptionalLong acknowledged =
                hasLeader ? acknowledged(first, "default") : OptionalLong.empty();
        try (HeldSnapshot held = new GroupBackup(first, "default", asked).take(acknowledged)) {
            checkUpToDate(held);
            BackupFrame.writeHead(out, held.part().otherGroups().keySet());
            saved.put(Groups.FIRST, held.writeTo(out));
            return held.part();
        }
    }

    /**
     * Waits for a leader that is being elected, unless an earlier group had none either.
     *
     * @return empty if the group has ended
     */
    private Optional<HeldSnapshot> take(BackupPart first, int number, String keyspace)
            throws IOException {
        KvClient group = client.inGroup(number);
        try {
            if (first.rings().contains(number)) {
                return Optional.of(new RingBackup(group, keyspace).take(members));
            }
            boolean mayHaveLeader = isUpToDate() || !status(group).leader().isEmpty();
            OptionalLong acknowledged =
                    mayHaveLeader ? acknowledged(group, keyspace) : OptionalLong.empty();
            return Optional.of(new GroupBackup(group, keyspace, status(group)).take(acknowledged));
        } catch (KvException failed) {
            if (hasEnded(failed)) return Optional.empty();
            throw failed;
        }
    }

    /** Whether no other member can help: the keyspace was deleted, or the command was ended. */
    static boolean isFinal(KvException why) {
        return hasEnded(why) || why.reason() == Reason.CANCELLED;
    }

    private static boolean hasEnded(KvException why) {
        return why.reason() == Reason.KEYSPACE_NOT_FOUND;
    }

    private void checkUpToDate(HeldSnapshot held) throws NotUpToDate {
        held.doubt().ifPresent(doubts::add);
        if (!isUpToDate() && unconfirmed == Unconfirmed.REFUSE) throw new NotUpToDate();
    }

    /** The status of the first member that answers for a group. */
    private MemberStatus status(KvClient group) {
        List<KvException> failures = new ArrayList<>();
        for (MemberStatuses.Row member : members) {
            try {
                return HeldSnapshot.await(member.through(group).statusAsync(member.address()));
            } catch (KvException down) {
                if (isFinal(down)) throw down;
                failures.add(down);
            }
        }
        throw failures.getFirst();
    }

    /** A revision that includes all acknowledged writes; empty if no majority confirms one. */
    private static OptionalLong acknowledged(KvClient group, String keyspace) {
        try {
            return OptionalLong.of(ClusterHealth.confirmedRevision(group, keyspace));
        } catch (KvException noMajority) {
            if (isFinal(noMajority)) throw noMajority;
            return OptionalLong.empty();
        }
    }
}
