package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.core.Routing;
import io.quorate.fake.FakeMember;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Members that come back at other addresses while a client works. */
@Timeout(120)
@Tag("slow")
final class MovedMembersTest extends ClientCases {

    /** Far more than the two seconds that it takes, for a machine that has much else to do. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The client reads from this member alone, and hears of the others from the leader. */
    @Test
    void aMemberIsFoundAtItsNewAddress() {
        KvClient client = client(TIMEOUT, List.of(cluster.member(2).address()));
        client.put(KEY, VALUE);
        var near = client.with(client.options().withConsistency(Consistency.EVENTUAL));
        assertEquals("n2", near.get(KEY).header().node());
        cluster.member(2).kill();
        cluster.member(2).move();
        assertEquals("n2", near.get(KEY).header().node());
    }

    /** None of the addresses that the client was given is left at the end. */
    @Test
    void aClientFollowsMembersThatMoveOneAfterTheOther() {
        KvClient client = client(TIMEOUT, cluster.addresses());
        client.put(KEY, VALUE);
        List<String> first = cluster.addresses();
        for (int number = 1; number <= 3; number++) {
            FakeMember moving = cluster.member(number);
            FakeMember transferee = cluster.member(number % 3 + 1);
            moving.kill();
            cluster.elect(transferee);
            client.get(KEY);
            moving.move();
            awaitSearch(client);
        }
        assertTrue(first.stream().noneMatch(cluster.addresses()::contains));
        cluster.elect(cluster.member(3));
        assertEquals("n3", client.put(KEY, VALUE).header().node());
    }

    /** As in a service that outlives many pods of its cluster. */
    @Test
    void aClientReachesMoreAddressesThanItCanKeep() {
        KvClient client = client(TIMEOUT, List.of(cluster.member(1).address()));
        FakeMember moving = cluster.member(2);
        Set<String> reached = new HashSet<>();
        while (reached.size() <= Routing.ADDRESSES_MAX) {
            moving.kill();
            moving.move();
            if (!reached.add(moving.address())) continue;
            assertEquals("n2", client.statusAsync(moving.address()).join().header().node());
        }
        cluster.elect(cluster.member(3));
        assertEquals("n3", client.put(KEY, VALUE).header().node());
    }

    /** A member that is down for long makes no work for the others. */
    @Test
    void aClientAsksOnceASecondWhileAMemberIsSilent() {
        KvClient client = client(TIMEOUT, cluster.addresses());
        long began = System.nanoTime();
        cluster.member(1).kill();
        cluster.elect(cluster.member(2));
        for (int i = 0; i < 4; i++) awaitSearch(client);
        long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
        assertTrue(
                cluster.statusesServed() <= seconds, () -> cluster.statusesServed() + " questions");
    }

    /** Works until the client has asked where the members are, and has had the response. */
    private void awaitSearch(KvClient client) {
        int before = cluster.statusesServed();
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (cluster.statusesServed() == before) {
            assertTrue(System.nanoTime() - end < 0, "the client does not ask");
            client.get(KEY);
        }
        client.get(KEY);
    }
}
