package io.quorate.cli;

import io.quorate.client.Bytes;
import io.quorate.client.Header;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberSnapshots;
import io.quorate.client.QuorumOptions;
import io.quorate.client.RangePages;
import io.quorate.client.RangeQuery;
import io.quorate.client.Ring;
import io.quorate.client.Session;
import io.quorate.client.Token;
import io.quorate.client.Transport;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Finds the replica whose rows a backup takes for a quorum keyspace. A session first reads all keys
 * from enough replicas to meet every write. A replica that then answers this session alone has all
 * those writes.
 */
final class RingBackup {

    /** How long anti-entropy may take to complete one replica. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final long PAUSE_NANOS = 100_000_000;
    private static final RangeQuery ALL = RangeQuery.prefix(Bytes.EMPTY).keysOnly();

    private final KvClient client;
    private final int number;
    private final String keyspace;

    RingBackup(KvClient client, int number, String keyspace) {
        this.client = client;
        this.number = number;
        this.keyspace = keyspace;
    }

    /**
     * @param addresses of the members
     * @throws IOException if no replica serves at any of them
     */
    HeldSnapshot take(List<String> addresses) throws IOException {
        Ring ring =
                client.inGroup(number)
                        .keyspaces()
                        .describe(keyspace)
                        .keyspace()
                        .ring()
                        .orElseThrow();
        Optional<String> complete = acknowledged(ring).flatMap(all -> replicaWith(all, addresses));
        String address =
                complete.or(() -> replicaWith(Token.NONE, addresses))
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "no replica of keyspace '"
                                                        + keyspace
                                                        + "' answers"));
        MemberSnapshots member = client.inGroup(number).snapshotsOf(address);
        return new HeldSnapshot(
                address, member, HeldSnapshot.await(member.takePart()), complete.isPresent());
    }

    /**
     * A token that has seen all writes with the keyspace's W, and all others if all replicas
     * answer.
     */
    private Optional<Token> acknowledged(Ring ring) {
        int all = ring.replicas().size();
        return readAll(all).or(() -> readAll(Math.max(1, ring.copies() - ring.w() + 1)));
    }

    private Optional<Token> readAll(int r) {
        Session session = reading(r, client).session();
        try (RangePages pages = session.pages(ALL)) {
            while (pages.hasNext()) pages.next();
            return Optional.of(session.token());
        } catch (KvException tooFew) {
            return Optional.empty();
        }
    }

    private Optional<String> replicaWith(Token seen, List<String> addresses) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            Optional<String> found =
                    addresses.stream().filter(address -> answersAlone(address, seen)).findFirst();
            if (found.isPresent() || System.nanoTime() - end > 0) return found;
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private boolean answersAlone(String address, Token seen) {
        try (KvClient one =
                KvClient.builder()
                        .endpoints(List.of(address))
                        .options(client.options())
                        .transport(Transport.NIO)
                        .build()) {
            String node = HeldSnapshot.await(one.statusAsync(address)).header().node();
            Header answer = reading(1, one).session(seen).range(ALL.limitedTo(1)).header();
            return answer.quorum()
                    .filter(read -> read.replicas().equals(List.of(node)))
                    .isPresent();
        } catch (KvException unfit) {
            return false;
        }
    }

    private KvClient reading(int r, KvClient from) {
        var unconfirmed = QuorumOptions.DEFAULT.withR(r).withBackgroundRepair();
        return from.with(from.options().withQuorum(unconfirmed)).keyspace(keyspace);
    }
}
