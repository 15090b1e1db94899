package io.quorate.peer.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.core.Bytes;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.paxos.message.PaxosMessage;
import io.quorate.core.paxos.message.PaxosMessage.Accept;
import io.quorate.core.paxos.message.PaxosMessage.Accepted;
import io.quorate.core.paxos.message.PaxosMessage.Poll;
import io.quorate.core.paxos.message.PaxosMessage.PollReply;
import io.quorate.core.paxos.message.PaxosMessage.Prepare;
import io.quorate.core.paxos.message.PaxosMessage.Promise;
import io.quorate.core.paxos.message.PaxosMessage.ReadIndex;
import io.quorate.core.paxos.message.PaxosMessage.ReadIndexReply;
import io.quorate.core.paxos.message.PaxosMessage.Refused;
import io.quorate.core.paxos.message.PaxosMessage.Removed;
import io.quorate.core.paxos.message.PaxosMessage.TakeOver;
import io.quorate.core.paxos.message.PaxosMessage.Values;
import io.quorate.core.paxos.message.PaxosMessage.Want;
import io.quorate.core.paxos.slot.SlotRange;
import io.quorate.core.paxos.slot.VoteRun;
import io.quorate.core.paxos.synod.Vote;
import io.quorate.peer.MalformedMessage;
import io.quorate.peer.PeerCodec;
import io.quorate.peer.codec.PeerCodecs;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;

class PaxosCodecTest {

    private final PeerCodec codec = PeerCodecs.ALL;

    @Test
    void everyKindOfMessageSurvivesTheWire() throws MalformedMessage {
        var span = new SlotRange(7, 8);
        List<Entry> values = List.of(Entry.noOp(5, 7), Entry.command(4, 8, Bytes.utf8("c")));
        List<PaxosMessage> all =
                List.of(
                        new Poll(0),
                        new PollReply(1, true, 2, 3),
                        new Prepare(1, 2, 3),
                        new Promise(1, 2, 3, List.of(new VoteRun(span, new Vote(5, 4))), true),
                        new Accept(6, values, 1, 2, 3, 4),
                        new Accept(6, List.of(), 0, 0, 0, 0),
                        new Accepted(6, List.of(span), 1, 2, 3, 4),
                        new Refused(1, 2),
                        new Want(span),
                        new Values(1, values),
                        new ReadIndex(-1),
                        new ReadIndexReply(-1, OptionalLong.of(0)),
                        new ReadIndexReply(1, OptionalLong.empty()),
                        new TakeOver(2),
                        new Removed());
        for (PaxosMessage message : all)
            assertEquals(message, codec.decode(codec.encode(GroupId.FIRST, message)));
        assertEquals(
                PaxosMessage.class.getPermittedSubclasses().length,
                all.stream().map(Object::getClass).distinct().count());
    }

    @Test
    void aMalformedMessageIsRefused() {
        var garbage = new Entry(new LogId(2, 1), Entry.Kind.MEMBERSHIP, Bytes.utf8("nobody"));
        List<SlotRange> tooMany =
                Collections.nCopies(PaxosCodec.ITEMS_MAX + 1, new SlotRange(1, 1));
        var poll = codec.encode(GroupId.FIRST, new Poll(1));
        for (var bad :
                List.of(
                        codec.encode(GroupId.FIRST, new Values(1, List.of(garbage))),
                        codec.encode(GroupId.FIRST, new Accepted(2, tooMany, 0, 0, 0, 0)),
                        poll.toBuilder().setGroup(0).build(),
                        poll.toBuilder()
                                .setPaxos(poll.getPaxos().toBuilder().clearBody())
                                .build())) {
            assertThrows(MalformedMessage.class, () -> codec.decode(bad));
        }
    }
}
