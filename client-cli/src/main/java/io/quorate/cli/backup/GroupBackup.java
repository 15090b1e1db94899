package io.quorate.cli.backup;

import io.quorate.cli.base.Futures;
import io.quorate.client.BackupPart;
import io.quorate.client.GroupSnapshot;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberSnapshots;
import io.quorate.client.MemberStatus;
import io.quorate.client.MemberStatus.Peer;
import io.quorate.client.RequestOptions;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Chooses the member from which to back up a consensus group, and takes a snapshot at that member.
 *
 * @param asked the status that one member reported for this group. It names the group's members and
 *     its leader
 */
record GroupBackup(KvClient group, String keyspace, MemberStatus asked) {

    /**
     * The lowest speed at which a member is expected to hash and check its snapshot. The timeout
     * for taking a snapshot is extended by the size of the member's store divided by this speed.
     */
    private static final long CHECKED_BYTES_PER_SECOND = 16 << 20;

    /**
     * Chooses a member, and takes a snapshot there.
     *
     * <p>The first choice is a member that has applied all acknowledged writes, preferably the
     * leader. The fallback is any member that has applied at least one log entry, preferably the
     * member that answered the backup's status request ({@code asked}). If the snapshot fails for a
     * reason specific to the chosen member, such as a full disk, this method tries another member.
     *
     * @param acknowledged a revision that includes all acknowledged writes; empty if no majority
     *     confirmed such a revision
     * @param atOnce how many snapshots are taken at once; the timeout is multiplied by this number
     * @throws IOException if none of the members that answer has applied a log entry
     */
    HeldSnapshot take(OptionalLong acknowledged, int atOnce) throws IOException {
        Map<String, KvException> failures = new LinkedHashMap<>();
        Predicate<MemberStatus> isUsable =
                status ->
                        status.appliedIndex() > 0 && !failures.containsKey(status.header().node());
        Predicate<MemberStatus> isCurrent =
                status -> status.header().revision() >= acknowledged.getAsLong();
        while (true) {
            Optional<MemberStatus> complete =
                    acknowledged.isEmpty() ? Optional.empty() : find(isUsable.and(isCurrent));
            Optional<MemberStatus> source =
                    complete.or(() -> Optional.of(asked).filter(isUsable)).or(() -> find(isUsable));
            if (source.isEmpty() && failures.isEmpty()) throw onlyInTheLog();
            if (source.isEmpty()) throw failures.values().iterator().next();
            try {
                return take(source.get(), acknowledged, atOnce);
            } catch (KvException failed) {
                if (!Backup.mayWorkElsewhere(failed)) throw failed;
                failures.put(source.get().header().node(), failed);
            }
        }
    }

    private HeldSnapshot take(MemberStatus source, OptionalLong acknowledged, int atOnce) {
        long checking = TimeUnit.SECONDS.toNanos(source.storeBytes() / CHECKED_BYTES_PER_SECOND);
        long wanted = (group.options().timeoutNanos() + checking) * atOnce;
        long nanos = Math.min(wanted, RequestOptions.TIMEOUT_MAX.toNanos());
        MemberSnapshots member =
                group.with(group.options().withTimeout(Duration.ofNanos(nanos)))
                        .atMember(source.header().node())
                        .snapshotsOf(source.address());
        GroupSnapshot taken = Futures.await(member.takeWithChecksums());
        return new HeldSnapshot(member, taken, doubt(taken.part(), acknowledged));
    }

    private Optional<String> doubt(BackupPart part, OptionalLong acknowledged) {
        if (acknowledged.isEmpty())
            return Optional.of("the group of the keyspace '" + keyspace + "' has no majority");
        if (part.header().revision() >= acknowledged.getAsLong()) return Optional.empty();
        return Optional.of(
                "no member that answers has revision %d of the keyspace '%s'"
                        .formatted(acknowledged.getAsLong(), keyspace));
    }

    /**
     * Finds a member that meets a condition. Tries the leader first, then the member that first
     * answered the backup's status request, then the others.
     */
    private Optional<MemberStatus> find(Predicate<MemberStatus> condition) {
        List<Peer> members = new ArrayList<>(asked.members());
        members.sort(
                Comparator.comparing((Peer peer) -> !peer.id().equals(asked.leader()))
                        .thenComparing(peer -> !isAsked(peer))
                        .thenComparing(peer -> !peer.connected()));
        for (Peer peer : members) {
            Optional<MemberStatus> status = status(peer).filter(condition);
            if (status.isPresent()) return status;
        }
        return Optional.empty();
    }

    private boolean isAsked(Peer peer) {
        return peer.id().equals(asked.header().node());
    }

    private Optional<MemberStatus> status(Peer peer) {
        boolean isElsewhere = !isAsked(peer) && !peer.clientAddress().isEmpty();
        String address = isElsewhere ? peer.clientAddress() : asked.address();
        try {
            return Optional.of(Futures.await(group.atMember(peer.id()).statusAsync(address)));
        } catch (KvException down) {
            if (Backup.isFinal(down)) throw down;
            return Optional.empty();
        }
    }

    /**
     * The error for a group in which no member has applied any log entry yet. The backup must fail:
     * a snapshot holds only applied entries, so it would miss any writes that are in the log.
     */
    private IOException onlyInTheLog() {
        return new IOException(
                "without a majority, the member cannot apply the log of the keyspace '"
                        + keyspace
                        + "': bring a majority back, or first use 'kvd --sole-survivor' or, with"
                        + " placement, 'kvctl placement recover'");
    }
}
