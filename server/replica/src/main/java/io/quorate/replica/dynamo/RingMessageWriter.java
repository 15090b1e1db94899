package io.quorate.replica.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RingCodec;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.dynamo.api.ClockReport;
import io.quorate.core.dynamo.api.Hint;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RowPage;
import io.quorate.core.dynamo.api.ScanRange;
import io.quorate.core.store.RowWriter;
import io.quorate.replica.dynamo.RingEnvelopeCodec.Kind;
import io.quorate.replica.dynamo.RingEnvelopeCodec.MutationKind;
import io.quorate.replica.dynamo.RingEnvelopeCodec.ReplyKind;

import java.util.TreeSet;

/** Encodes the messages of a quorum keyspace, for {@link RingMessageReader} to decode. */
record RingMessageWriter(RowWriter to) {

    void message(RingMessage message) {
        switch (message) {
            case RingMessage.Coordinate it -> coordinate(it);
            case RingMessage.Coordinated it -> head(Kind.COORDINATED, it.id()).reply(it.reply());
            case RingMessage.Merge it -> head(Kind.MERGE, it.id()).row(it.key(), it.row());
            case RingMessage.Merged it -> head(Kind.MERGED, it.id());
            case RingMessage.Batch it -> to.choice(Kind.BATCH).list(it.messages(), this::message);
            case RingMessage.Fetch(long id, ScanRange span, DotSet requiredDots) -> {
                to.choice(Kind.FETCH).varint(id).sized(span.from()).sized(span.to());
                RowCodec.write(to.varint(span.rowsMax()), requiredDots);
            }
            case RingMessage.Fetched it ->
                    head(Kind.FETCHED, it.id()).page(it.page()).dots(it.lost());
            case RingMessage.Declined it -> head(Kind.DECLINED, it.id());
            case RingMessage.Compare it -> head(Kind.COMPARE).report(it.report());
            case RingMessage.Compared it -> head(Kind.COMPARED).report(it.report());
            case RingMessage.Pull it -> head(Kind.PULL).dots(it.wanted());
            case RingMessage.Missing it -> {
                to.choice(Kind.MISSING)
                        .map(it.changes(), (dot, key) -> to.varint(dot.number()).sized(key));
                page(it.page()).dots(it.closed());
            }
            case RingMessage.FullSyncRequest it ->
                    to.choice(Kind.WALK).varint(it.id()).sized(it.from());
            case RingMessage.FullSyncResponse it ->
                    head(Kind.WALKED, it.id()).page(it.page()).dots(it.closed());
            case RingMessage.KeepHint it ->
                    head(Kind.KEEP_HINT, it.id()).hintId(it.hint()).row(it.key(), it.row());
            case RingMessage.HintKept it -> head(Kind.HINT_KEPT, it.id());
            case RingMessage.HintsWait _ -> head(Kind.HINTS_WAIT);
            case RingMessage.TakeHints it ->
                    to.choice(Kind.TAKE_HINTS).list(it.taken(), this::hintId);
            case RingMessage.Hints it -> to.choice(Kind.HINTS).list(it.hints(), this::hint);
            case RingMessage.NewRing it -> RingCodec.write(to.choice(Kind.NEW_RING), it.ring());
        }
    }

    private RingMessageWriter head(Kind kind) {
        to.choice(kind);
        return this;
    }

    private RingMessageWriter head(Kind kind, long id) {
        to.choice(kind).varint(id);
        return this;
    }

    /** Writes a forwarded write as the oldest kind of message that can hold it. */
    private void coordinate(RingMessage.Coordinate write) {
        boolean hasOptions = !write.isPlain() || !write.equals(write.withoutOptions());
        if (write.isPlain()) {
            head(hasOptions ? Kind.COORDINATE_WITH_TERMS : Kind.COORDINATE, write.id());
            to.sized(write.key()).optional(write.mutation().operand(), to::sized);
            dots(write.observed().context());
        } else {
            head(Kind.COORDINATE_MUTATION, write.id()).row(write.key(), write.observed());
            mutation(write.mutation());
        }
        to.varint(write.w()).choice(write.quorumMode()).varint(write.timeoutNanos());
        session(write.session());
        if (hasOptions)
            to.varint(write.sessionWaitNanos()).unsignedByte(write.hasContext() ? 1 : 0);
    }

    private void mutation(Mutation mutation) {
        switch (mutation) {
            case Mutation.Put it ->
                    to.choice(MutationKind.PUT).sized(it.value()).varint(it.ttlMillis());
            case Mutation.Delete _ -> to.choice(MutationKind.DELETE);
            case Mutation.Increment it -> to.choice(MutationKind.INCREMENT).fixedLong(it.amount());
            case Mutation.Add it ->
                    to.choice(MutationKind.ADD).sized(it.element()).varint(it.ttlMillis());
            case Mutation.Remove it -> to.choice(MutationKind.REMOVE).sized(it.element());
            case Mutation.Expire _ -> throw new InvariantViolation("an expiry is not forwarded");
        }
    }

    private void reply(RingReply.WriteReply reply) {
        switch (reply) {
            case RingReply.Done it -> {
                to.choice(it.sum().isPresent() ? ReplyKind.DONE_WITH_SUM : ReplyKind.DONE);
                receipt(it.receipt());
                session(it.session());
                it.sum().ifPresent(to::fixedLong);
            }
            case RingReply.Unknown it ->
                    to.choice(ReplyKind.UNKNOWN)
                            .text(it.why())
                            .optional(it.receipt(), this::receipt);
            case RingReply.Refused it ->
                    to.choice(ReplyKind.REFUSED).choice(it.reason()).text(it.why());
        }
    }

    private void receipt(RingReply.Receipt receipt) {
        to.varint(receipt.dot().number()).sized(receipt.context());
        to.varint(receipt.superseded()).varint(receipt.siblings());
        to.list(receipt.replicas(), to::node).list(receipt.hints(), to::node);
    }

    private void session(RingSession session) {
        dots(session.read()).dots(session.written());
        to.list(new TreeSet<>(session.guarantees()), to::choice);
    }

    private void report(ClockReport report) {
        to.choice(report.condition());
        dots(report.seen()).dots(report.unlisted());
        to.fixedLong(report.digest()).unsignedByte(report.isSettled() ? 1 : 0);
        dots(report.reportedByReceiver());
    }

    private RingMessageWriter page(RowPage page) {
        to.map(page.rows(), this::row);
        to.optional(page.next(), to::sized);
        return dots(page.seen());
    }

    void hint(Hint hint) {
        hintId(hint.id()).row(hint.key(), hint.row());
        to.varint(hint.storedMillis());
    }

    private RingMessageWriter hintId(Hint.Id id) {
        to.varint(id.seat()).varint(id.dot().number());
        return this;
    }

    private void row(Bytes key, Row row) {
        RowCodec.write(to.sized(key), row);
    }

    private RingMessageWriter dots(DotSet dots) {
        RowCodec.write(to, dots);
        return this;
    }
}
