package io.quorate.core.swim;

import static io.quorate.core.swim.SwimCluster.MILLI;
import static io.quorate.core.swim.SwimCluster.PERIOD;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.swim.SwimEffect.LivenessChanged;
import io.quorate.core.swim.SwimEffect.Send;
import io.quorate.core.swim.SwimMessage.Kind;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.SplittableRandom;

/** The member A, step by step. */
final class SwimTest {

    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final Probe OF_B = new Probe(B, A, 7);

    private final Swim swim = new Swim(A, PERIOD, new SplittableRandom(1));
    private long now;

    private List<SwimEffect> fromB(Kind kind, Probe probe, MemberUpdate... news) {
        var message = new SwimMessage(B, A, kind, probe, List.of(news));
        return swim.step(now, new SwimInput.Received(message, SwimTransport.LINK));
    }

    private static Send to(NodeId to, Kind kind, Probe probe, MemberUpdate... news) {
        return new Send(new SwimMessage(A, to, kind, probe, List.of(news)), SwimTransport.LINK);
    }

    private List<SwimEffect> knows(NodeId... peers) {
        return swim.step(now, new SwimInput.Peers(List.of(peers)));
    }

    private MemberLiveness verdictOnBAt(long millis) {
        now = millis * MILLI;
        while (swim.wakeNanos() <= now) swim.step(swim.wakeNanos(), new SwimInput.Tick(List.of()));
        return swim.status().on(B);
    }

    @Test
    void aMemberThatIsAloneSleeps() {
        assertEquals(List.of(), knows());
        assertEquals(Alarm.SLEEP_NANOS_MAX, swim.wakeNanos());
    }

    @Test
    void anAnsweredProbeNeedsNoTickHalfway() {
        knows(B);
        fromB(Kind.ACK, new Probe(A, B, 0));
        assertEquals(PERIOD / 2, swim.wakeNanos(), "that answered another probe");
        fromB(Kind.ACK, new Probe(A, B, 1));
        assertEquals(PERIOD, swim.wakeNanos());
    }

    @Test
    void aMessageForAnotherMemberIsIgnored() {
        var message = new SwimMessage(B, C, Kind.PING, new Probe(B, C, 1), List.of());
        assertEquals(
                List.of(), swim.step(0, new SwimInput.Received(message, SwimTransport.DATAGRAM)));
    }

    @Test
    void aRelaySendsAReceiptAndForwardsThePing() {
        knows(B, C);
        var probe = new Probe(B, C, 1);
        MemberUpdate own = MemberUpdate.alive(A, 0);
        assertEquals(
                List.of(to(B, Kind.RECEIPT, probe, own), to(C, Kind.PING, probe, own)),
                fromB(Kind.PING, probe));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 41, Integer.MAX_VALUE})
    void anyAccusationIsRefutedOnce(int incarnation) {
        MemberUpdate accusation = MemberUpdate.alive(A, incarnation).accusedBy(B);
        MemberUpdate refutation = MemberUpdate.alive(A, incarnation + 1);
        for (int i = 0; i < 2; i++) {
            assertEquals(
                    List.of(to(B, Kind.ACK, OF_B, refutation)), fromB(Kind.PING, OF_B, accusation));
        }
        assertEquals(refutation, accusation.merge(refutation));
        assertEquals(refutation, refutation.merge(accusation));
        assertEquals(1, swim.status().refutations());
    }

    @Test
    void aLoneAccuserWaitsLongestHoweverOftenItAccuses() {
        knows(B);
        assertEquals(MemberLiveness.UNKNOWN, verdictOnBAt(1_999));
        assertEquals(MemberLiveness.SUSPECT, verdictOnBAt(2_000));
        assertEquals(MemberLiveness.SUSPECT, verdictOnBAt(6_799));
        assertEquals(MemberLiveness.DEAD, verdictOnBAt(6_800));
    }

    @Test
    void theDeadAreNotifiedLongAfterTheGossipHasEnded() {
        knows(B);
        assertEquals(MemberLiveness.DEAD, verdictOnBAt(60_000));
        assertEquals(
                List.of(
                        to(
                                B,
                                Kind.ACK,
                                OF_B,
                                MemberUpdate.alive(A, 0),
                                MemberUpdate.alive(B, 0).accusedBy(A))),
                fromB(Kind.PING, OF_B, MemberUpdate.alive(B, 0)));
        assertEquals(
                List.of(new LivenessChanged(B, MemberLiveness.DEAD, MemberLiveness.ALIVE)),
                fromB(Kind.ACK, new Probe(A, B, 0), MemberUpdate.alive(B, 1)));
    }

    /** The pause begins during the final ping, or before it. */
    @ParameterizedTest
    @ValueSource(ints = {2_000, 6_750})
    void noSuspicionRunsOutInAPause(int millis) {
        knows(B);
        assertEquals(MemberLiveness.SUSPECT, verdictOnBAt(millis));
        swim.step(60_000 * MILLI, new SwimInput.Tick(List.of()));
        assertEquals(MemberLiveness.SUSPECT, verdictOnBAt(60_399));
        assertEquals(MemberLiveness.DEAD, verdictOnBAt(60_400));
    }

    @Test
    void noUpdateBringsARemovedMemberBack() {
        knows(B);
        verdictOnBAt(2_000);
        assertEquals(
                List.of(new LivenessChanged(B, MemberLiveness.SUSPECT, MemberLiveness.UNKNOWN)),
                knows());
        assertEquals(List.of(), fromB(Kind.ACK, new Probe(A, B, 1), MemberUpdate.alive(B, 9)));
        assertEquals(now + Alarm.SLEEP_NANOS_MAX, swim.wakeNanos());
    }
}
