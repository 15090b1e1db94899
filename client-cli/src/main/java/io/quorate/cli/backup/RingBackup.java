package io.quorate.cli.backup;

import io.quorate.cli.base.Futures;
import io.quorate.cli.base.Poller;
import io.quorate.cli.status.MemberStatuses.Row;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberSnapshots;
import io.quorate.client.RangePages;
import io.quorate.client.RangeQuery;
import io.quorate.client.Ring;
import io.quorate.client.Session;
import io.quorate.client.Token;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Takes the snapshot of a quorum (leaderless) keyspace at a replica that has all acknowledged
 * writes. That replica is found in two steps:
 *
 * <ol>
 *   <li>Read all keys in one client session, from enough replicas to overlap every write quorum. A
 *       session's token records the writes that the session has seen, so the token now covers all
 *       acknowledged writes.
 *   <li>Ask each replica to serve a read with that token without help from other replicas. Only a
 *       replica that has all those writes can do so.
 * </ol>
 */
final class RingBackup {

    /** How long to wait for anti-entropy to bring one replica up to date. */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

    /**
     * The shorter timeout for a read from all replicas when one of them is probably down. A replica
     * is presumed down if it did not answer when the backup fetched the members' status.
     */
    private static final Duration SILENT_REPLICA_TIMEOUT = Duration.ofSeconds(5);

    private static final long PAUSE_NANOS = 100_000_000;
    private static final RangeQuery ALL = RangeQuery.prefix(Bytes.EMPTY).keysOnly();

    private final KvClient group;
    private final String keyspace;

    /** Why the requests of the last attempt failed. */
    private final Set<String> failures = new TreeSet<>();

    RingBackup(KvClient group, String keyspace) {
        this.group = group;
        this.keyspace = keyspace;
    }

    /** Takes the snapshot. Throws an {@link IOException} if no replica of the keyspace answers. */
    HeldSnapshot take(List<Row> members) throws IOException {
        Optional<Token> acknowledged = acknowledged(members);
        Ring ring = describe();
        Comparator<Row> bestFirst =
                Comparator.comparing((Row member) -> member.status().isEmpty())
                        .thenComparing(member -> !ring.replicas().contains(member.id()));
        List<MemberSnapshots> candidates = new ArrayList<>();
        members.stream()
                .sorted(bestFirst)
                .forEach(member ->
                        candidates.add(member.through(group).snapshotsOf(member.address())));
        Optional<KvException> firstFailure = Optional.empty();
        while (true) {
            Optional<MemberSnapshots> complete =
                    acknowledged.flatMap(all -> replicaWith(all, candidates));
            Optional<String> doubt =
                    complete.isPresent() ? Optional.empty() : Optional.of(doubt(acknowledged));
            Optional<MemberSnapshots> member =
                    complete.or(() -> replicaWith(Token.NONE, candidates));
            if (member.isEmpty()) break;
            try {
                return new HeldSnapshot(
                        member.get(), Futures.await(member.get().takeWithChecksums()), doubt);
            } catch (KvException failed) {
                if (!Backup.mayWorkElsewhere(failed)) throw failed;
                if (firstFailure.isEmpty()) firstFailure = Optional.of(failed);
                candidates.remove(member.get());
            }
        }
        if (firstFailure.isPresent()) throw firstFailure.get();
        String where = "; it is on " + String.join(", ", ring.replicas());
        throw new IOException("no replica of keyspace '" + keyspace + "' answers" + where);
    }

    private String doubt(Optional<Token> acknowledged) {
        String cause =
                acknowledged.isEmpty()
                        ? "too few replicas of the keyspace '%s' answer"
                        : "no single replica of the keyspace '%s' has all its writes";
        return cause.formatted(keyspace)
                + failures.stream().map(why -> "; " + why).collect(Collectors.joining());
    }

    private Ring describe() {
        return group.keyspaces().describe(keyspace).keyspace().ring().orElseThrow();
    }

    /**
     * Reads the keyspace, and returns a session token that covers all acknowledged writes; empty if
     * too few replicas answer.
     *
     * <p>The read can fail just because a replica is moving to another node, since a move changes
     * how many replicas serve reads. In that case the read is retried until the move ends or the
     * timeout expires.
     */
    private Optional<Token> acknowledged(List<Row> members) {
        long end = System.nanoTime() + group.options().timeoutNanos();
        Ring ring = describe();
        while (true) {
            Optional<Token> token = acknowledged(ring, members);
            if (token.isPresent() || System.nanoTime() - end > 0) return token;
            Ring later = describe();
            boolean isMoving = later.target().isPresent() && later.awaited().isEmpty();
            if (later.version() == ring.version() && !isMoving) return token;
            ring = later;
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /**
     * Reads all keys in a new session, and returns the session token, which records the writes that
     * the read has seen; empty if too few replicas answer.
     *
     * <p>If all replicas answered, the read has seen every acknowledged write. Otherwise it is only
     * sure to have seen the writes that used at least the keyspace's default write quorum W.
     */
    private Optional<Token> acknowledged(Ring ring, List<Row> members) {
        Duration timeout = Duration.ofNanos(group.options().timeoutNanos());
        List<String> answering =
                members.stream()
                        .filter(member -> member.status().isPresent())
                        .map(Row::id)
                        .toList();
        boolean isOneSilent = !answering.containsAll(ring.replicas());
        Duration forAll =
                isOneSilent ? Collections.min(List.of(timeout, SILENT_REPLICA_TIMEOUT)) : timeout;
        Optional<Token> ofAll = readAll(ring.replicas().size(), forAll);
        // If reading all replicas failed, read just enough of them to overlap every write quorum.
        // Skip this fallback while the keyspace's quorums or replicas are being changed: the
        // smaller read could miss a write that was made under the old settings.
        if (ofAll.isPresent() || ring.target().isPresent()) return ofAll;
        return readAll(Math.max(1, ring.copies() - ring.w() + 1), timeout);
    }

    private Optional<Token> readAll(int r, Duration timeout) {
        failures.clear();
        Session session =
                group.with(group.options().withBackupQuorum(r).withTimeout(timeout))
                        .keyspace(keyspace)
                        .session();
        try (RangePages pages = session.pages(ALL)) {
            while (pages.hasNext()) pages.next();
            return Optional.of(session.token());
        } catch (KvException tooFew) {
            if (Backup.isFinal(tooFew)) throw tooFew;
            failures.add(tooFew.getMessage());
            return Optional.empty();
        }
    }

    private Optional<MemberSnapshots> replicaWith(Token seen, List<MemberSnapshots> candidates) {
        long end = System.nanoTime() + CATCH_UP_TIMEOUT.toNanos();
        return Poller.untilDeadline(PAUSE_NANOS, end)
                .await(
                        () -> {
                            failures.clear();
                            return candidates.stream()
                                    .filter(member -> holds(member, seen))
                                    .findFirst();
                        },
                        Optional::isPresent);
    }

    private boolean holds(MemberSnapshots member, Token seen) {
        try {
            return Futures.await(member.holds(keyspace, seen));
        } catch (KvException refused) {
            if (Backup.isFinal(refused)) throw refused;
            failures.add(refused.getMessage());
            return false;
        }
    }
}
