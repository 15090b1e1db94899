package io.quorate.replica.standby;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.command.TxnCodec;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembersCodec;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Sites;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Encodes {@link StandbyMessage}s for the wire, and a {@link PromotionState} for the disk. */
public final class StandbyCodec {

    private static final int HEARTBEAT = 1;
    private static final int DELIVERED = 2;
    private static final int PROMOTED = 3;
    private static final int INSPECT = 4;
    private static final int FREEZE = 5;
    private static final int ACCEPT = 6;
    private static final int REPLY = 7;
    private static final int SEND_TAIL = 8;
    private static final int TAIL_ENTRIES = 9;

    /** Stands before a plan that has losses, in the place of its site. It is no site's name. */
    private static final String WITH_LOSSES = "+";

    /** The limit on a decoded list: more than a cluster's groups or open transactions. */
    private static final int ELEMENTS_MAX = 1 << 16;

    private StandbyCodec() {}

    public static Bytes encode(StandbyMessage message) {
        var to = new RowWriter(message.bytes());
        switch (message) {
            case StandbyMessage.Heartbeat it -> write(to.unsignedByte(HEARTBEAT), it);
            case StandbyMessage.Delivered() -> to.unsignedByte(DELIVERED);
            case StandbyMessage.Promoted it -> write(to.unsignedByte(PROMOTED), it.plan());
            case StandbyMessage.Inspect it -> to.unsignedByte(INSPECT).varint(it.epoch());
            case StandbyMessage.Freeze it ->
                    write(to.unsignedByte(FREEZE).varint(it.epoch()), it.ballot());
            case StandbyMessage.Accept it -> write(to.unsignedByte(ACCEPT), it.vote());
            case StandbyMessage.SendTail it -> {
                to.unsignedByte(SEND_TAIL).varint(it.epoch()).varint(it.group().value());
                to.varint(it.from()).varint(it.to()).node(it.receiver());
            }
            case StandbyMessage.TailEntries it -> {
                to.unsignedByte(TAIL_ENTRIES).varint(it.epoch()).varint(it.group().value());
                TailCodec.write(to, it.entries());
            }
            case StandbyMessage.Reply it -> write(to.unsignedByte(REPLY), it);
        }
        return to.done();
    }

    /** Decodes a message from untrusted bytes; empty if they are malformed. */
    public static Optional<StandbyMessage> message(Bytes bytes) {
        return RowReader.untrusted(bytes, StandbyCodec::message);
    }

    private static StandbyMessage message(RowReader from) {
        int kind = from.unsignedByte();
        return switch (kind) {
            case HEARTBEAT -> heartbeat(from);
            case DELIVERED -> new StandbyMessage.Delivered();
            case PROMOTED -> new StandbyMessage.Promoted(plan(from));
            case INSPECT -> new StandbyMessage.Inspect(from.varint());
            case FREEZE -> new StandbyMessage.Freeze(from.varint(), ballot(from));
            case ACCEPT -> new StandbyMessage.Accept(vote(from));
            case REPLY -> reply(from);
            case SEND_TAIL ->
                    new StandbyMessage.SendTail(
                            from.varint(),
                            CommandCodec.group(from),
                            from.varint(),
                            from.varint(),
                            from.node());
            case TAIL_ENTRIES ->
                    new StandbyMessage.TailEntries(
                            from.varint(), CommandCodec.group(from), TailCodec.entries(from));
            default -> throw from.malformed("is of the unknown kind " + kind);
        };
    }

    public static Bytes encode(PromotionState state) {
        var to = new RowWriter(256);
        write(to, state);
        if (!state.copied().isEmpty()) write(to, state.copied(), its -> TailCodec.write(to, its));
        return to.done();
    }

    /** Decodes a promotion state from untrusted bytes; empty if they are malformed. */
    public static Optional<PromotionState> state(Bytes bytes) {
        return RowReader.untrusted(bytes, StandbyCodec::storedState);
    }

    private static PromotionState storedState(RowReader from) {
        PromotionState state = state(from);
        return from.isAtEnd()
                ? state
                : state.withCopied(byGroup(from, () -> TailCodec.entries(from)));
    }

    private static void write(RowWriter to, StandbyMessage.Heartbeat it) {
        write(to, it.sent());
        to.optional(
                it.echo(),
                echo -> write(to, echo.sent()).varint(echo.heldNanos()).varint(echo.grantNanos()));
        to.varint(it.sitesVersion()).varint(it.epoch()).choice(it.mode());
        write(to, it.lagMillis(), to::varint);
    }

    private static StandbyMessage heartbeat(RowReader from) {
        return new StandbyMessage.Heartbeat(
                stamp(from),
                from.optional(
                        () -> new StandbyMessage.Echo(stamp(from), from.varint(), from.varint())),
                from.varint(),
                from.varint(),
                from.choice(StandbyMessage.Mode.values()),
                byGroup(from, from::varint));
    }

    private static RowWriter write(RowWriter to, StandbyMessage.Stamp stamp) {
        return to.fixedLong(stamp.process()).fixedLong(stamp.nanos());
    }

    private static StandbyMessage.Stamp stamp(RowReader from) {
        return new StandbyMessage.Stamp(from.fixedLong(), from.fixedLong());
    }

    private static void write(RowWriter to, StandbyMessage.Reply it) {
        write(to.varint(it.epoch()), it.state());
        it.report().sites().write(to);
        to.sized(it.report().members().encode());
        write(to, it.report().groups(), cut -> write(to, cut));
        write(to, it.isFinal());
        write(to.list(it.answering(), to::node), it.isBusy());
        NodeReport report = it.report();
        boolean hasTails = report.directory().isPresent();
        boolean hasRemoved = hasTails || !report.removed().isEmpty();
        boolean hasPlaced = hasRemoved || !report.placed().isEmpty();
        if (hasPlaced || !report.revisions().isEmpty()) write(to, report.revisions(), to::varint);
        if (hasPlaced) write(to, report.placed(), set -> set.write(to));
        if (hasRemoved) write(to, report.removed(), ids -> to.list(ids, to::node));
        if (!hasTails) return;
        write(to, report.tails(), tail -> TailCodec.write(to, tail));
        to.raw(report.directory().get().encode());
    }

    /**
     * Decodes a reply. Below cluster version 9, a reply ends before the revisions, and below
     * version 10 before the tails.
     */
    private static StandbyMessage.Reply reply(RowReader from) {
        long epoch = from.varint();
        PromotionState state = state(from);
        Sites sites = Sites.read(from);
        // A node that has just been added knows no members yet.
        Members members =
                MembersCodec.read(from.sized()).orElseThrow(() -> from.malformed("has no members"));
        SortedMap<GroupId, NodeReport.Cut> cuts = byGroup(from, () -> cut(from));
        boolean isFinal = flag(from);
        List<NodeId> answering = from.list(ELEMENTS_MAX, from::node);
        boolean isBusy = flag(from);
        SortedMap<GroupId, Long> revisions =
                from.isAtEnd() ? new TreeMap<>() : byGroup(from, from::varint);
        SortedMap<GroupId, ReplicaSet> placed =
                from.isAtEnd() ? new TreeMap<>() : byGroup(from, () -> ReplicaSet.read(from));
        SortedMap<GroupId, List<NodeId>> removed =
                from.isAtEnd()
                        ? new TreeMap<>()
                        : byGroup(from, () -> from.list(ELEMENTS_MAX, from::node));
        SortedMap<GroupId, TailSummary> tails =
                from.isAtEnd() ? new TreeMap<>() : byGroup(from, () -> TailCodec.summary(from));
        Optional<Directory> directory =
                from.isAtEnd() ? Optional.empty() : Optional.of(Directory.read(from));
        var report =
                new NodeReport(sites, members, cuts, revisions, placed, removed, tails, directory);
        return new StandbyMessage.Reply(epoch, state, report, isFinal, answering, isBusy);
    }

    private static void write(RowWriter to, NodeReport.Cut cut) {
        to.varint(cut.index()).optional(cut.lagMillis(), to::varint);
        write(to, cut.checksums(), to::fixedLong);
        to.list(cut.committed(), id -> TxnCodec.write(to, id));
        to.list(
                cut.prepared(),
                part -> {
                    TxnCodec.write(to, part.id());
                    TxnCodec.write(to.fixedLong(part.hash()), part.writers());
                });
    }

    private static NodeReport.Cut cut(RowReader from) {
        return new NodeReport.Cut(
                from.varint(),
                from.optional(from::varint),
                byGroup(from, from::fixedLong),
                from.list(ELEMENTS_MAX, () -> TxnCodec.id(from)),
                from.list(ELEMENTS_MAX, () -> prepared(from)));
    }

    private static NodeReport.Prepared prepared(RowReader from) {
        return new NodeReport.Prepared(TxnCodec.id(from), from.fixedLong(), TxnCodec.groups(from));
    }

    private static void write(RowWriter to, PromotionState state) {
        write(to.optional(state.plan(), plan -> write(to, plan)), state.isCut());
        to.optional(state.promised(), ballot -> write(to, ballot));
        to.optional(state.vote(), vote -> write(to, vote));
    }

    private static PromotionState state(RowReader from) {
        return new PromotionState(
                from.optional(() -> plan(from)),
                flag(from),
                from.optional(() -> ballot(from)),
                from.optional(() -> vote(from)));
    }

    private static void write(RowWriter to, PromotionState.Vote vote) {
        write(to, vote.ballot());
        write(to, vote.plan());
    }

    private static PromotionState.Vote vote(RowReader from) {
        return new PromotionState.Vote(ballot(from), plan(from));
    }

    private static void write(RowWriter to, PromotionState.Ballot ballot) {
        to.varint(ballot.round()).node(ballot.coordinator());
    }

    private static PromotionState.Ballot ballot(RowReader from) {
        return new PromotionState.Ballot(from.varint(), from.node());
    }

    private static void write(RowWriter to, PromotionPlan plan) {
        if (!plan.losses().isEmpty())
            to.text(WITH_LOSSES).list(plan.losses(), loss -> loss.write(to));
        to.text(plan.site()).sized(plan.members().encode());
        write(to, plan.sources(), source -> write(to, source));
    }

    /** The source of a placed group begins with an empty text, which is no replica's id. */
    private static void write(RowWriter to, PromotionPlan.Source source) {
        source.placed().ifPresent(members -> to.text("").sized(members.encode()));
        to.node(source.replica()).varint(source.index());
    }

    private static PromotionPlan.Source source(RowReader from) {
        String first = from.text();
        if (first.isEmpty()) {
            Members placed = members(from);
            return new PromotionPlan.Source(from.node(), from.varint(), Optional.of(placed));
        }
        if (!NodeId.isValid(first)) throw from.malformed("has an invalid id");
        return new PromotionPlan.Source(new NodeId(first), from.varint(), Optional.empty());
    }

    private static PromotionPlan plan(RowReader from) {
        String site = from.text();
        List<KeyspaceLoss> losses = List.of();
        if (site.equals(WITH_LOSSES)) {
            losses = from.list(ELEMENTS_MAX, () -> KeyspaceLoss.read(from));
            site = from.text();
        }
        return new PromotionPlan(site, members(from), byGroup(from, () -> source(from)), losses);
    }

    private static Members members(RowReader from) {
        return MembersCodec.read(from.sized())
                .filter(members -> !members.isEmpty())
                .orElseThrow(() -> from.malformed("has no members"));
    }

    private static void write(RowWriter to, boolean flag) {
        to.unsignedByte(flag ? 1 : 0);
    }

    private static boolean flag(RowReader from) {
        return from.unsignedByte() != 0;
    }

    private static <T> void write(RowWriter to, SortedMap<GroupId, T> byGroup, Consumer<T> value) {
        to.varint(byGroup.size());
        for (Map.Entry<GroupId, T> entry : byGroup.entrySet()) {
            to.varint(entry.getKey().value());
            value.accept(entry.getValue());
        }
    }

    private static <T> SortedMap<GroupId, T> byGroup(RowReader from, Supplier<T> value) {
        return from.map(() -> CommandCodec.group(from), value);
    }
}
