package io.quorate.cli;

import io.quorate.client.BackupPart;
import io.quorate.client.Groups;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberStatus;
import io.quorate.client.core.Reason;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** Saves group 1, and then each group that its snapshot names, one after the other. */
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
    private boolean isUpToDate = true;

    Backup(KvClient client, List<String> endpoints, Unconfirmed unconfirmed) {
        this.client = client;
        this.endpoints = new ArrayList<>(endpoints);
        this.unconfirmed = unconfirmed;
    }

    /** The snapshots that were written, by group. */
    SortedMap<Integer, SavedSnapshot> saved() {
        return saved;
    }

    /** Whether each of them has all writes that were acknowledged before the backup began. */
    boolean isUpToDate() {
        return isUpToDate;
    }

    void writeTo(OutputStream out) throws IOException {
        BackupPart first = writeFirst(out);
        for (var other : first.otherGroups().entrySet()) {
            Optional<HeldSnapshot> taken = take(first, other.getKey(), other.getValue());
            if (taken.isEmpty()) {
                BackupFile.writeEnded(out);
                continue;
            }
            try (HeldSnapshot held = taken.get()) {
                judge(held);
                saved.put(other.getKey(), held.writeTo(out));
            }
        }
        out.flush();
    }

    private BackupPart writeFirst(OutputStream out) throws IOException {
        KvClient first = client.inGroup(Groups.FIRST);
        MemberStatus asked = status(first);
        OptionalLong acknowledged =
                asked.leader().isEmpty() ? OptionalLong.empty() : acknowledged("default");
        try (HeldSnapshot held = HeldSnapshot.take(first, asked, acknowledged)) {
            judge(held);
            // This member is up, and knows all groups that it has named.
            endpoints.addFirst(held.address());
            BackupFile.writeHead(out, held.part().otherGroups().keySet());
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
                List<String> members = ClusterView.addresses(client, endpoints);
                return Optional.of(new RingBackup(client, number, keyspace).take(members));
            }
            boolean mayBeLed = isUpToDate || !status(group).leader().isEmpty();
            OptionalLong acknowledged = mayBeLed ? acknowledged(keyspace) : OptionalLong.empty();
            MemberStatus asked = status(group);
            if (acknowledged.isEmpty() && asked.appliedIndex() == 0) throw onlyInTheLog(keyspace);
            return Optional.of(HeldSnapshot.take(group, asked, acknowledged));
        } catch (KvException failed) {
            if (hasEnded(failed)) return Optional.empty();
            throw failed;
        }
    }

    /** An empty state would pass for the keyspace, although the member's log may have all keys. */
    private static IOException onlyInTheLog(String keyspace) {
        return new IOException(
                "without a majority, the member cannot apply the log of the keyspace '"
                        + keyspace
                        + "': bring a majority back, or use 'kvd --sole-survivor' first");
    }

    private static boolean hasEnded(KvException why) {
        return why.reason() == Reason.KEYSPACE_NOT_FOUND;
    }

    private void judge(HeldSnapshot held) throws NotUpToDate {
        isUpToDate &= held.isUpToDate();
        if (!isUpToDate && unconfirmed == Unconfirmed.REFUSE) throw new NotUpToDate();
    }

    /** The status of the first endpoint that answers. */
    private MemberStatus status(KvClient group) {
        for (int i = 0; ; i++) {
            try {
                return HeldSnapshot.await(group.statusAsync(endpoints.get(i)));
            } catch (KvException down) {
                if (hasEnded(down) || i == endpoints.size() - 1) throw down;
            }
        }
    }

    /** A revision that includes all acknowledged writes; empty if no majority confirms one. */
    private OptionalLong acknowledged(String keyspace) {
        try {
            return OptionalLong.of(Health.confirmedRevision(client, keyspace));
        } catch (KvException noMajority) {
            return OptionalLong.empty();
        }
    }
}
