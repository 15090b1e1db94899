package io.quorate.peer.paxos;

import io.quorate.core.engine.Entry;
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
import io.quorate.peer.MessageKind;
import io.quorate.peer.WireEntries;
import io.quorate.peer.v1.LogEntry;
import io.quorate.peer.v1.PaxosAccept;
import io.quorate.peer.v1.PaxosAccepted;
import io.quorate.peer.v1.PaxosReadIndexReply;
import io.quorate.peer.v1.PeerMessage.BodyCase;
import io.quorate.peer.v1.SlotRun;
import io.quorate.peer.v1.SlotSpan;
import io.quorate.peer.v1.SlotValues;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Encodes and decodes Paxos messages. Rejects malformed ones; the engine checks value ranges. */
public final class PaxosCodec {

    /** The longest list in a message: more than any node sends, yet small enough for memory. */
    static final int ITEMS_MAX = 1 << 18;

    public static final MessageKind<PaxosMessage> KIND =
            new MessageKind<>(
                    PaxosMessage.class,
                    BodyCase.PAXOS,
                    (wire, message) -> wire.setPaxos(toWire(message)),
                    wire -> decode(wire.getPaxos()));

    private PaxosCodec() {}

    private static io.quorate.peer.v1.PaxosMessage.Builder toWire(PaxosMessage message) {
        var wire = io.quorate.peer.v1.PaxosMessage.newBuilder();
        switch (message) {
            case Poll it -> wire.setPoll(it.attempt());
            case PollReply it ->
                    wire.getPollReplyBuilder()
                            .setAttempt(it.attempt())
                            .setWilling(it.isWilling())
                            .setPromised(it.promised())
                            .setLearned(it.learned());
            case Prepare it ->
                    wire.getPrepareBuilder()
                            .setRound(it.round())
                            .setFrom(it.from())
                            .setInherits(it.transferRound());
            case Promise it -> {
                var body = wire.getPromiseBuilder().setRound(it.round()).setFrom(it.from());
                for (VoteRun run : it.runs()) body.addRuns(toWire(run));
                body.setLearned(it.learned()).setMore(it.hasMore());
            }
            case Accept it ->
                    wire.setAccept(
                            PaxosAccept.newBuilder()
                                    .setRound(it.round())
                                    .setValues(toWire(it.values()))
                                    .setLearned(it.learned())
                                    .setOpening(it.opening())
                                    .setReadRound(it.readRound())
                                    .setKeptByAll(it.durableOnAll()));
            case Accepted it -> {
                var body = PaxosAccepted.newBuilder().setRound(it.round());
                for (SlotRange range : it.slots()) body.addSlots(toWire(range));
                body.setLearned(it.learned()).setKept(it.durableLearned());
                wire.setAccepted(body.setReadRound(it.readRound()).setLeaseNanos(it.leaseNanos()));
            }
            case Refused it ->
                    wire.getRefusedBuilder().setRound(it.round()).setPromised(it.promised());
            case Want it -> wire.setWant(toWire(it.slots()));
            case Values it ->
                    wire.getValuesBuilder().setLearned(it.learned()).setValues(toWire(it.values()));
            case ReadIndex it -> wire.setReadIndex(it.context());
            case ReadIndexReply it -> {
                var body = PaxosReadIndexReply.newBuilder().setContext(it.context());
                it.slot().ifPresent(body::setSlot);
                wire.setReadIndexReply(body);
            }
            case TakeOver it -> wire.setTakeOver(it.round());
            case Removed _ -> wire.setRemoved(true);
        }
        return wire;
    }

    private static SlotSpan.Builder toWire(SlotRange range) {
        return SlotSpan.newBuilder().setFirst(range.first()).setLast(range.last());
    }

    private static SlotRun.Builder toWire(VoteRun run) {
        return SlotRun.newBuilder()
                .setSlots(toWire(run.slots()))
                .setRound(run.vote().round())
                .setOrigin(run.vote().origin());
    }

    private static SlotValues.Builder toWire(List<Entry> values) {
        var wire = SlotValues.newBuilder();
        for (Entry value : values) wire.addEntries(WireEntries.encode(value));
        return values.isEmpty() ? wire : wire.setFirst(values.getFirst().index());
    }

    private static PaxosMessage decode(io.quorate.peer.v1.PaxosMessage wire)
            throws MalformedMessage {
        return switch (wire.getBodyCase()) {
            case POLL -> new Poll(wire.getPoll());
            case POLL_REPLY -> {
                var it = wire.getPollReply();
                yield new PollReply(
                        it.getAttempt(), it.getWilling(), it.getPromised(), it.getLearned());
            }
            case PREPARE -> {
                var it = wire.getPrepare();
                yield new Prepare(it.getRound(), it.getFrom(), it.getInherits());
            }
            case PROMISE -> {
                var it = wire.getPromise();
                List<VoteRun> runs =
                        bounded(it.getRunsList()).stream().map(PaxosCodec::run).toList();
                yield new Promise(it.getRound(), it.getFrom(), it.getLearned(), runs, it.getMore());
            }
            case ACCEPT -> {
                var it = wire.getAccept();
                yield new Accept(
                        it.getRound(),
                        values(it.getValues()),
                        it.getLearned(),
                        it.getOpening(),
                        it.getReadRound(),
                        it.getKeptByAll());
            }
            case ACCEPTED -> {
                var it = wire.getAccepted();
                yield new Accepted(
                        it.getRound(),
                        bounded(it.getSlotsList()).stream().map(PaxosCodec::range).toList(),
                        it.getLearned(),
                        it.getKept(),
                        it.getReadRound(),
                        it.getLeaseNanos());
            }
            case REFUSED ->
                    new Refused(wire.getRefused().getRound(), wire.getRefused().getPromised());
            case WANT -> new Want(range(wire.getWant()));
            case VALUES ->
                    new Values(wire.getValues().getLearned(), values(wire.getValues().getValues()));
            case READ_INDEX -> new ReadIndex(wire.getReadIndex());
            case READ_INDEX_REPLY -> {
                var it = wire.getReadIndexReply();
                yield new ReadIndexReply(
                        it.getContext(),
                        it.hasSlot() ? OptionalLong.of(it.getSlot()) : OptionalLong.empty());
            }
            case TAKE_OVER -> new TakeOver(wire.getTakeOver());
            case REMOVED -> new Removed();
            case BODY_NOT_SET -> throw new MalformedMessage("a message of Paxos without a body");
        };
    }

    private static SlotRange range(SlotSpan wire) {
        return new SlotRange(wire.getFirst(), wire.getLast());
    }

    private static VoteRun run(SlotRun wire) {
        return new VoteRun(range(wire.getSlots()), new Vote(wire.getRound(), wire.getOrigin()));
    }

    private static List<Entry> values(SlotValues wire) throws MalformedMessage {
        var values = new ArrayList<Entry>();
        for (LogEntry entry : bounded(wire.getEntriesList())) {
            var id = new LogId(entry.getTerm(), wire.getFirst() + values.size());
            values.add(WireEntries.decode(id, entry));
        }
        return values;
    }

    private static <T> List<T> bounded(List<T> items) throws MalformedMessage {
        if (items.size() > ITEMS_MAX) throw new MalformedMessage("a list of " + items.size());
        return items;
    }
}
