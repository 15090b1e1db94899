package io.quorate.deploy.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.KeyContext;
import io.quorate.client.KvClient;
import io.quorate.client.QuorumSettings;
import io.quorate.client.Update;
import io.quorate.deploy.container.WithDocker;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.RunsAlone;
import io.quorate.deploy.operations.Alerts;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Quorum keyspaces in containers, through a partition, and with a clock that is two days ahead. */
@WithDocker
@RunsAlone
@Timeout(600)
class RingChaosIT {

    private static final String NAME = "RingChaosIT";
    private static final double TWO_DAYS = 172_800;

    private static List<WallClock> clocks;
    private static ChaosTarget target;
    private static KvClient admin;

    @BeforeAll
    static void start() {
        RequiredTools.require(WallClock.isFakeable(), "libfaketime");
        clocks =
                IntStream.range(0, 3)
                        .mapToObj(i -> WallClock.ofMember(NAME, i).orElseThrow())
                        .toList();
        clocks.forEach(clock -> clock.set("+0"));
        target = new ContainerTarget(NAME, 3, number -> Optional.of(clocks.get(number - 1)));
        admin = LongTimeoutClient.of(String.join(",", target.addresses()));
    }

    @AfterAll
    static void stop() {
        if (admin != null) admin.close();
        if (target != null) target.close();
    }

    private static ChaosRing ring(String name, QuorumSettings.Conflict type) {
        return new ChaosRing(admin, name, QuorumSettings.of(3, 2, 2).with(type), target.members());
    }

    private static ChaosMember member(int number) {
        return target.members().get(number - 1);
    }

    /** After a call that a busy machine has failed, it begins again with another key. */
    @Test
    void bothSidesCountAndChangeOneCartAndHealToTheExactSumAndSet() {
        try (var counters = ring("counters", QuorumSettings.Conflict.COUNTER);
                var carts = ring("carts", QuorumSettings.Conflict.SET)) {
            int last =
                    Polling.retry(
                            "both sides take writes",
                            attempt -> writeApart(counters, carts, Bytes.utf8("k" + attempt)));
            Bytes key = Bytes.utf8("k" + last);
            for (String name : List.of("counters", "carts"))
                assertTrue(admin.keyspaces().repair(name).agree());
            for (ChaosMember replica : target.members()) {
                Polling.retry(
                        replica.id() + " has the exact sum",
                        _ -> counters.holds(replica, key, List.of("1820")));
                Polling.retry(
                        replica.id() + " has the exact set",
                        _ -> carts.holds(replica, key, List.of("bread", "jam", "milk")));
            }
        }
    }

    private static boolean writeApart(ChaosRing counters, ChaosRing carts, Bytes key) {
        update(counters, 1, 3, key, new Update.Increment(1_000));
        for (String element : List.of("milk", "eggs", "tea"))
            update(carts, 1, 3, key, add(element));
        try (var _ = new NetworkPartition(member(3), List.of(member(1), member(2)))) {
            for (int i = 0; i < 20; i++) {
                update(counters, 1 + i % 2, 2, key, new Update.Increment(42));
                update(counters, 3, 1, key, new Update.Increment(-1));
            }
            update(carts, 1, 2, key, new Update.Remove(Bytes.utf8("milk")));
            update(carts, 2, 2, key, new Update.Remove(Bytes.utf8("eggs")));
            update(carts, 2, 2, key, add("bread"));
            update(carts, 3, 1, key, add("milk"));
            update(carts, 3, 1, key, add("jam"));
            update(carts, 3, 1, key, new Update.Remove(Bytes.utf8("tea")));
            assertEquals(List.of("1840"), ChaosRing.texts(counters.get(member(1), 2, key)));
            assertEquals(List.of("980"), ChaosRing.texts(counters.get(member(3), 1, key)));
            assertEquals(List.of("bread", "tea"), ChaosRing.texts(carts.get(member(1), 2, key)));
        }
        return true;
    }

    private static Update add(String element) {
        return new Update.Add(Bytes.utf8(element), Duration.ZERO);
    }

    private static void update(ChaosRing ring, int member, int quorum, Bytes key, Update update) {
        ring.callAt(member(member), quorum, client -> client.update(key, update).header());
    }

    @Test
    void aClockTwoDaysAheadRaisesTheAlertWinsNoLaterWriteAndExpiresNoKey() {
        Bytes key = Bytes.utf8("k");
        try (var latest = ring("latest", QuorumSettings.Conflict.LAST_WRITER_WINS)) {
            Eventually.holds(() -> assertOffsets(0));
            assertEquals(List.of(), clockAlerts());
            for (int number = 1; number <= 3; number++)
                putFor(latest, number, "hour" + number, Duration.ofHours(1));
            clocks.get(2).set("+2d");
            Eventually.holds(() -> assertOffsets(TWO_DAYS));
            assertEquals(List.of("n3"), clockAlerts());
            Eventually.holds(() -> {
                String shown =
                        InProcessKvctl.kvctl(
                                        String.join(",", target.addresses()),
                                        "member",
                                        "list",
                                        "--clocks")
                                .text();
                assertTrue(Pattern.compile("n3 +\\+172(799|800)\\.").matcher(shown).find(), shown);
            });
            writeConcurrently(latest, key);

            // After a start it knows no other clock yet, and finds the hours over by its own.
            member(3).inject(FaultType.KILL);
            member(3).heal(FaultType.KILL);
            Eventually.holds(() -> assertOffsets(TWO_DAYS));
            putFor(latest, 3, "second", Duration.ofSeconds(1));
            for (ChaosMember replica : target.members()) {
                Polling.retry(
                        replica.id() + " hides the expired key",
                        _ -> latest.holds(replica, Bytes.utf8("second"), List.of()));
                for (String hour : List.of("hour1", "hour2", "hour3"))
                    Polling.retry(
                            replica.id() + " keeps " + hour,
                            _ -> latest.holds(replica, Bytes.utf8(hour), List.of(hour)));
            }
        } finally {
            clocks.get(2).set("+0");
        }
    }

    /** Neither write knows of the other, so only their times decide. */
    private static void writeConcurrently(ChaosRing latest, Bytes key) {
        Polling.retry(
                "both sides take a write",
                _ -> {
                    try (var _ = new NetworkPartition(member(3), List.of(member(1), member(2)))) {
                        latest.put(member(3), 1, key, "earlier", KeyContext.NONE);
                        long written = System.nanoTime();
                        Polling.await(
                                "the error of the clocks has passed",
                                () -> System.nanoTime() - written > 1_000_000_000);
                        latest.put(member(1), 2, key, "later", KeyContext.NONE);
                    }
                    return true;
                });
        assertTrue(admin.keyspaces().repair("latest").agree());
        for (ChaosMember replica : target.members())
            Polling.retry(
                    "the later write wins", _ -> latest.holds(replica, key, List.of("later")));
    }

    private static void putFor(ChaosRing ring, int member, String key, Duration ttl) {
        Polling.retry(
                "the put of " + key,
                _ ->
                        ring.callAt(
                                        member(member),
                                        3,
                                        client ->
                                                client.put(Bytes.utf8(key), Bytes.utf8(key), ttl)
                                                        .header())
                                .quorum()
                                .isPresent());
    }

    private static void assertOffsets(double ofThird) {
        for (ChaosMember member : target.members())
            assertEquals(
                    member.id().equals("n3") ? ofThird : 0,
                    member.counter("quorate_clock_offset_seconds"),
                    0.25,
                    member.id());
    }

    /** The members for which the shipped rule fires. */
    private static List<String> clockAlerts() {
        Map<String, Optional<String>> scrapes = new TreeMap<>();
        target.members()
                .forEach(member -> scrapes.put(member.id(), member.http().page("/metrics")));
        return new Alerts()
                .firing(Distribution.freshDirectory(NAME + "-alerts"), scrapes).stream()
                        .filter(alert -> alert.name().equals("ClockIsOff"))
                        .map(Alerts.Alert::instance)
                        .toList();
    }
}
