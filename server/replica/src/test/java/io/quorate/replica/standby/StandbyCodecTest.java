package io.quorate.replica.standby;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogTail;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Sites;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

class StandbyCodecTest {
    private static final NodeId WEST = new NodeId("w1");
    private static final Members MEMBERS =
            Members.withoutAddresses(List.of(new NodeId("e1")), List.of(WEST));
    private static final PromotionPlan PLAN =
            new PromotionPlan(
                    "west",
                    MEMBERS.promoted(List.of(WEST), 1),
                    new TreeMap<>(
                            Map.of(
                                    GroupId.FIRST,
                                    new PromotionPlan.Source(WEST, 9, Optional.empty()),
                                    new GroupId(2),
                                    new PromotionPlan.Source(
                                            WEST.replica(7), 4, Optional.of(MEMBERS)))));
    private static final PromotionState.Vote VOTE =
            new PromotionState.Vote(new PromotionState.Ballot(2, WEST), PLAN);
    private static final PromotionState STATE = PromotionState.of(PLAN).accept(VOTE);

    private static <T> SortedMap<GroupId, T> ofGroupOne(T value) {
        return new TreeMap<>(Map.of(GroupId.FIRST, value));
    }

    static List<StandbyMessage> messages() {
        var stamp = new StandbyMessage.Stamp(-1, -2);
        var cut = new NodeReport.Cut(9, Optional.of(5L), ofGroupOne(-7L), List.of(), List.of());
        var sites = new Sites(3, new TreeMap<>(Map.of(WEST, "west")), 4, OptionalLong.of(0));
        return List.of(
                new StandbyMessage.Heartbeat(
                        stamp,
                        Optional.of(new StandbyMessage.Echo(stamp, 1, 2)),
                        3,
                        4,
                        StandbyMessage.Mode.FROZEN,
                        ofGroupOne(5L)),
                new StandbyMessage.Delivered(),
                new StandbyMessage.Promoted(PLAN),
                new StandbyMessage.Promoted(
                        new PromotionPlan(
                                "west",
                                PLAN.members(),
                                PLAN.sources(),
                                List.of(
                                        new KeyspaceLoss(
                                                "a",
                                                KeyspaceLoss.Extent.MINORITY,
                                                Optional.of(3L),
                                                true,
                                                2)))),
                new StandbyMessage.SendTail(1, GroupId.FIRST, 4, 6, WEST),
                new StandbyMessage.TailEntries(
                        1, GroupId.FIRST, List.of(new LogTail.Accepted(Entry.noOp(2, 4), 3))),
                new StandbyMessage.Inspect(1),
                new StandbyMessage.Freeze(1, VOTE.ballot()),
                new StandbyMessage.Accept(VOTE),
                new StandbyMessage.Reply(
                        1,
                        STATE,
                        new NodeReport(
                                sites,
                                MEMBERS,
                                ofGroupOne(cut),
                                ofGroupOne(41L),
                                new TreeMap<>(),
                                new TreeMap<>()),
                        true,
                        List.of(WEST),
                        false));
    }

    @ParameterizedTest
    @MethodSource("messages")
    void aMessageArrivesWholeOrNotAtAll(StandbyMessage message) {
        byte[] bytes = StandbyCodec.encode(message).toArray();

        assertEquals(Optional.of(message), StandbyCodec.message(Bytes.wrap(bytes)));
        for (int i = 0; i < bytes.length; i++) {
            StandbyCodec.message(Bytes.wrap(Arrays.copyOf(bytes, i)))
                    .ifPresent(cut -> assertEquals(ofAnOlderRelease(message), cut));
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                byte[] damaged = bytes.clone();
                damaged[i] ^= (byte) (1 << bit);
                assertDoesNotThrow(() -> StandbyCodec.message(Bytes.wrap(damaged)));
            }
        }
    }

    @Test
    void aReplyCarriesTheReplicaSets() {
        var report =
                new NodeReport(
                        Sites.NONE,
                        MEMBERS,
                        new TreeMap<>(),
                        ofGroupOne(41L),
                        ofGroupOne(ReplicaSet.of(3, MEMBERS)),
                        ofGroupOne(List.of(WEST.replica(2))));
        var reply = new StandbyMessage.Reply(1, STATE, report, true, List.of(), false);

        assertEquals(Optional.of(reply), StandbyCodec.message(StandbyCodec.encode(reply)));
    }

    /** A recovery needs every member, also one that was added a moment ago. */
    @Test
    void aNodeWithAnEmptyLogCanReply() {
        var report =
                new NodeReport(
                        Sites.NONE,
                        Members.NONE,
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>());
        var reply = new StandbyMessage.Reply(1, STATE, report, true, List.of(), false);

        assertEquals(Optional.of(reply), StandbyCodec.message(StandbyCodec.encode(reply)));
    }

    @Test
    void aStateIsReadAsItWasStored() {
        assertEquals(Optional.of(STATE), StandbyCodec.state(StandbyCodec.encode(STATE)));
    }

    /** A reply ends before its revisions below cluster version 9. */
    private static StandbyMessage ofAnOlderRelease(StandbyMessage message) {
        var reply = assertInstanceOf(StandbyMessage.Reply.class, message);
        NodeReport it = reply.report();
        var report =
                new NodeReport(
                        it.sites(),
                        it.members(),
                        it.groups(),
                        new TreeMap<>(),
                        new TreeMap<>(),
                        new TreeMap<>());
        return new StandbyMessage.Reply(
                reply.epoch(),
                reply.state(),
                report,
                reply.isFinal(),
                reply.answering(),
                reply.isBusy());
    }
}
