package io.quorate.cli.verify;

import io.quorate.client.Consistency;
import io.quorate.client.KvClient;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Has one client for each member, so that all members answer reads. A member that fails a read is
 * left out for a while, because other clients would only wait for it. Thread-safe.
 */
final class Members implements AutoCloseable {

    /** A member that is up answers a read much sooner. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);

    /** The last reads are large. A member that is down delays the end by this time. */
    private static final Duration LAST_READ_TIMEOUT = Duration.ofSeconds(10);

    private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** One member. */
    static final class Member {

        private final KvClient client;
        private final AtomicLong restsUntil;

        private Member(KvClient client, long nowNanos) {
            this.client = client;
            this.restsUntil = new AtomicLong(nowNanos);
        }

        /** The client for reads of a level. */
        KvClient at(Consistency level) {
            return client.with(client.options().withConsistency(level));
        }

        KvClient client() {
            return client;
        }

        /** Leaves the member out for a while, because it has failed a read. */
        void failed(long nowNanos) {
            restsUntil.set(nowNanos + REST_NANOS);
        }

        private boolean rests(long nowNanos) {
            return nowNanos - restsUntil.get() < 0;
        }
    }

    private final List<Member> members = new ArrayList<>();

    /**
     * Opens the clients.
     *
     * @param client the clients get its options, except for the timeout
     */
    Members(KvClient client, List<String> addresses, long nowNanos) {
        Duration whole = Duration.ofNanos(client.options().timeoutNanos());
        Duration timeout = whole.compareTo(READ_TIMEOUT) < 0 ? whole : READ_TIMEOUT;
        for (String address : addresses) {
            var one =
                    KvClient.builder()
                            .endpoints(List.of(address))
                            .options(client.options().withTimeout(timeout))
                            .build();
            members.add(new Member(one, nowNanos));
        }
    }

    /**
     * Picks a member.
     *
     * @param start the first candidate; the next one that is not left out serves, or this one if
     *     all are
     */
    Member pick(int start, long nowNanos) {
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get((start + i) % members.size());
            if (!member.rests(nowNanos)) return member;
        }
        return members.get(start % members.size());
    }

    /** The client for the last reads of a member, by the place of its address. */
    KvClient forLastReads(int index) {
        KvClient client = members.get(index).client;
        return client.with(client.options().withTimeout(LAST_READ_TIMEOUT));
    }

    int size() {
        return members.size();
    }

    @Override
    public void close() {
        for (Member member : members) member.client.close();
    }
}
