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
final class MemberClients implements AutoCloseable {

    /** A member that is up answers a read much sooner. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);

    /** The last reads are large. A member that is down delays the end by this time. */
    private static final Duration LAST_READ_TIMEOUT = Duration.ofSeconds(10);

    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How many clients one member gets at most, because each has a thread until the end. */
    static final int CLIENTS_MAX = 32;

    /** One member. */
    static final class Member {

        private final KvClient.Builder opener;
        private final AtomicLong backoffUntil;

        /** Calls may still be under way in those that were replaced. */
        private final List<KvClient> opened = new ArrayList<>();

        private volatile KvClient client;

        /** The member that answered the client first; empty until one has. */
        private String node;

        private Member(KvClient.Builder opener, long nowNanos) {
            this.opener = opener;
            this.backoffUntil = new AtomicLong(nowNanos);
            open();
        }

        private synchronized void open() {
            client = opener.build();
            opened.add(client);
            node = "";
        }

        /**
         * Replaces a client that has gone to another member while this one was down, because it
         * would stay there. A new client knows no other member until this one has answered it.
         *
         * @param asked what {@link #client} returned
         */
        synchronized void onResponse(KvClient asked, String by) {
            if (asked != client) return;
            if (node.isEmpty()) node = by;
            if (!by.equals(node) && opened.size() < CLIENTS_MAX) open();
        }

        private synchronized void close() {
            opened.forEach(KvClient::close);
        }

        /** The client for reads of a level. */
        KvClient at(Consistency level) {
            KvClient now = client;
            return now.with(now.options().withConsistency(level));
        }

        KvClient client() {
            return client;
        }

        /** Leaves the member out for a while, because it has failed a read. */
        void failed(long nowNanos) {
            backoffUntil.set(nowNanos + BACKOFF_NANOS);
        }

        private boolean isBackingOff(long nowNanos) {
            return nowNanos - backoffUntil.get() < 0;
        }
    }

    private final List<Member> members = new ArrayList<>();

    /**
     * Opens the clients.
     *
     * @param client the clients get its security and its options, except for the timeout
     */
    MemberClients(KvClient client, List<String> addresses, long nowNanos) {
        Duration whole = Duration.ofNanos(client.options().timeoutNanos());
        Duration timeout = whole.compareTo(READ_TIMEOUT) < 0 ? whole : READ_TIMEOUT;
        for (String address : addresses) {
            var one =
                    KvClient.builder()
                            .securityOf(client)
                            .endpoints(List.of(address))
                            .options(client.options().withTimeout(timeout));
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
            if (!member.isBackingOff(nowNanos)) return member;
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
        for (Member member : members) member.close();
    }
}
