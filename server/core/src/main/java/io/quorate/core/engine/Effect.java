package io.quorate.core.engine;

import io.quorate.core.NodeId;

import java.util.List;

/** An action that a consensus engine asks the node to carry out. Order must be preserved. */
public sealed interface Effect {

    /** Send this message now, without waiting for any write to be durable. */
    record Send(NodeId to, PeerMessage message) implements Effect {}

    /**
     * Send this message as soon as the write with this ticket (sequence number), and so every
     * earlier write, is durable. The message promises that this node will not lose those records.
     */
    record SendOnceDurable(long ticket, NodeId to, PeerMessage message) implements Effect {}

    /**
     * Make these records durable, in order. {@code ticket} is this write's sequence number, one
     * more than the previous write's. {@link Input.Persisted} reports that number once the records
     * are durable.
     */
    record Persist(long ticket, List<JournalRecord> records) implements Effect {}

    /** Apply these entries: they are committed, durable on this node, contiguous and ascending. */
    record Apply(List<Entry> entries) implements Effect {}

    /**
     * The engine gave these requests' commands consecutive indexes from {@code first.index()} on,
     * all in the term {@code first.term()}. They are not committed yet.
     */
    record Placed(LogId first, List<Long> requests) implements Effect {}

    /**
     * This node is no longer the leader. A command that it appended but has not applied may still
     * commit. To find out, wait for the entry that is applied at the command's index. The command
     * took effect if that entry has the command's term. Otherwise it never takes effect.
     */
    record LeadershipEnded() implements Effect {}

    /** These proposals were refused. Their commands never reached the log. */
    record RefuseProposals(List<Long> requests, Refusal refusal) implements Effect {}

    /**
     * The first entry of the requested membership change is committed, at {@code index}. This
     * leader or a later one will complete the change, unless a later request changes its target.
     */
    record Reconfigured(long request, long index) implements Effect {}

    /** The leadership transfer with this request id has succeeded. */
    record Transferred(long request, NodeId leader) implements Effect {}

    /** A membership change or leadership transfer was refused, and will never take effect. */
    record RefuseRequest(long request, Refusal refusal) implements Effect {}

    /** The reads with this id are linearizable once the state machine has applied this index. */
    record ServeRead(long ticket, long index) implements Effect {}

    /** The reads with this ticket (request id) cannot be served. */
    record RefuseRead(long ticket, Refusal refusal) implements Effect {}

    /**
     * Read the entries {@code from} to {@code to}, inclusive, from the journal. {@link
     * Input.Fetched} brings them. Stop after {@code bytesMax}, but bring at least one entry.
     */
    record FetchEntries(long ticket, long from, long to, int bytesMax) implements Effect {}

    /** No member will need entries up to this index again, so they may be discarded. */
    record Released(long index) implements Effect {}

    /**
     * Send this member a snapshot of the state machine, because the journal no longer holds the
     * next entry that the member needs. {@link Input.SnapshotEnded} reports the result. Repeating
     * this effect while a snapshot is on its way changes nothing.
     */
    record SendSnapshot(NodeId to) implements Effect {}

    /** Report an event to the operator. */
    record Note(Event event) implements Effect {}
}
