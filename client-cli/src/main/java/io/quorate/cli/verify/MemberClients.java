package io.quorate.cli.verify;

import io.quorate.client.Consistency;
import io.quorate.client.KvClient;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One client for each member, so that reads test all members. A member that fails a read is skipped
 * for a second, so that the workload does not wait for a dead member. Thread-safe.
 */
final class MemberClients implements AutoCloseable {

    /** The timeout of a read. A member that is up answers much sooner. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);

    /** The timeout of the final reads, which return all keys and so take longer. */
    private static final Duration LAST_READ_TIMEOUT = Duration.ofSeconds(10);

    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The most clients to open for one member. A member gets a new client whenever its current
     * client fails over to another member. Each client keeps a thread until the run ends.
     */
    static final int CLIENTS_MAX = 32;

    /** The current client for one member, and whether that member has failed recently. */
    static final class Member {

        private final KvClient.Builder opener;
        private volatile long backoffUntilNanos = System.nanoTime();

        /**
         * All clients opened for this member. A replaced client stays open, because it may have
         * calls in flight.
         */
        private final List<KvClient> opened = new ArrayList<>();

        private volatile KvClient client;

        /**
         * This member's id, as learned from the first response that the current {@code client}
         * received. Empty until that response arrives.
         */
        private String node;

        private Member(KvClient.Builder opener) {
            this.opener = opener;
            open();
        }

        private synchronized void open() {
            client = opener.build();
            opened.add(client);
            node = "";
        }

        /**
         * Replaces this member's client if the client has failed over to another member. Without a
         * new client, reads meant for this member would keep going to the other member.
         *
         * <p>A failover is detected when a response comes from a different member than the client's
         * first response did. That first response is always from this member, because a new client
         * knows no other address.
         *
         * @param asked the client that made the call
         * @param by the id of the member that answered
         */
        synchronized void onResponse(KvClient asked, String by) {
            if (asked != client) return;
            if (node.isEmpty()) node = by;
            if (!by.equals(node) && opened.size() < CLIENTS_MAX) open();
        }

        private synchronized void close() {
            opened.forEach(KvClient::close);
        }

        /** This member's client, set to read at a consistency level. */
        KvClient at(Consistency level) {
            KvClient now = client;
            return now.with(now.options().withConsistency(level));
        }

        KvClient client() {
            return client;
        }

        /** Records a failed read, so that {@link #pick} skips this member for a while. */
        void failed() {
            backoffUntilNanos = System.nanoTime() + BACKOFF_NANOS;
        }
    }

    private final List<Member> members = new ArrayList<>();

    /**
     * Opens one client per address. Each has the credentials and options of {@code client}, except
     * for a short timeout.
     */
    MemberClients(KvClient client, List<String> addresses) {
        Duration whole = Duration.ofNanos(client.options().timeoutNanos());
        Duration timeout = whole.compareTo(READ_TIMEOUT) < 0 ? whole : READ_TIMEOUT;
        for (String address : addresses) {
            var builder =
                    KvClient.builder()
                            .securityOf(client)
                            .endpoints(List.of(address))
                            .options(client.options().withTimeout(timeout));
            members.add(new Member(builder));
        }
    }

    /**
     * Picks the first member that has not failed recently, in round-robin order. If all members
     * have failed recently, picks the member at {@code start}.
     *
     * @param start the index of the first member to try
     */
    Member pick(int start) {
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get((start + i) % members.size());
            if (System.nanoTime() - member.backoffUntilNanos >= 0) return member;
        }
        return members.get(start % members.size());
    }

    /** The client of the member at this index, with the timeout for a run's final reads. */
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
