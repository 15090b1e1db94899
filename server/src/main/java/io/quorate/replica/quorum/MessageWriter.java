package io.quorate.replica.quorum;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.RingCodec;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.dynamo.Hint;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Page;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.Report;
import io.quorate.core.dynamo.Session;
import io.quorate.core.dynamo.Span;
import io.quorate.core.store.RowWriter;
import io.quorate.replica.quorum.LetterCodec.Ending;
import io.quorate.replica.quorum.LetterCodec.Kind;

import java.util.SortedMap;
import java.util.TreeSet;

/** Writes what {@link MessageReader} reads. */
record MessageWriter(RowWriter to) {

    void message(Message message) {
        switch (message) {
            case Message.Coordinate it when it.equals(it.plain()) ->
                    head(Kind.COORDINATE, it.id()).write(it);
            case Message.Coordinate it -> {
                head(Kind.COORDINATE_WITH_TERMS, it.id()).write(it);
                to.varint(it.sessionWaitNanos()).unsignedByte(it.hasContext() ? 1 : 0);
            }
            case Message.Coordinated it -> head(Kind.COORDINATED, it.id()).reply(it.reply());
            case Message.Merge it -> head(Kind.MERGE, it.id()).row(it.key(), it.row());
            case Message.Merged it -> head(Kind.MERGED, it.id());
            case Message.Fetch it -> head(Kind.FETCH, it.id()).span(it.span()).dots(it.demand());
            case Message.Fetched it -> head(Kind.FETCHED, it.id()).page(it.page()).dots(it.lost());
            case Message.Declined it -> head(Kind.DECLINED, it.id());
            case Message.Compare it -> head(Kind.COMPARE).report(it.report());
            case Message.Compared it -> head(Kind.COMPARED).report(it.report());
            case Message.Pull it -> head(Kind.PULL).dots(it.wanted());
            case Message.Missing it ->
                    head(Kind.MISSING).changes(it.changes()).page(it.page()).dots(it.closed());
            case Message.Walk it -> to.choice(Kind.WALK).varint(it.id()).sized(it.from());
            case Message.Walked it -> head(Kind.WALKED, it.id()).page(it.page()).dots(it.closed());
            case Message.KeepHint it ->
                    head(Kind.KEEP_HINT, it.id()).hintId(it.hint()).row(it.key(), it.row());
            case Message.HintKept it -> head(Kind.HINT_KEPT, it.id());
            case Message.HintsWait _ -> head(Kind.HINTS_WAIT);
            case Message.TakeHints it -> to.choice(Kind.TAKE_HINTS).list(it.taken(), this::hintId);
            case Message.Hints it -> to.choice(Kind.HINTS).list(it.hints(), this::hint);
            case Message.NewRing it -> RingCodec.write(to.choice(Kind.NEW_RING), it.ring());
        }
    }

    private MessageWriter head(Kind kind) {
        to.choice(kind);
        return this;
    }

    private MessageWriter head(Kind kind, long id) {
        to.choice(kind).varint(id);
        return this;
    }

    private void write(Message.Coordinate write) {
        to.sized(write.key()).optional(write.value(), to::sized);
        dots(write.context());
        to.varint(write.w()).choice(write.counting()).varint(write.timeoutNanos());
        session(write.session());
    }

    private void reply(Reply.OfWrite reply) {
        switch (reply) {
            case Reply.Done it -> {
                to.choice(Ending.DONE);
                receipt(it.receipt());
                session(it.session());
            }
            case Reply.Unknown it ->
                    to.choice(Ending.UNKNOWN).text(it.why()).optional(it.receipt(), this::receipt);
            case Reply.Refused it -> to.choice(Ending.REFUSED).choice(it.reason()).text(it.why());
        }
    }

    private void receipt(Reply.Receipt receipt) {
        to.varint(receipt.dot().number()).sized(receipt.context());
        to.varint(receipt.superseded()).varint(receipt.siblings());
        to.list(receipt.replicas(), node -> to.text(node.name()));
        to.list(receipt.hints(), node -> to.text(node.name()));
    }

    private void session(Session session) {
        dots(session.read()).dots(session.written());
        to.list(new TreeSet<>(session.guarantees()), to::choice);
    }

    private void report(Report report) {
        to.choice(report.condition());
        dots(report.seen()).dots(report.unlisted());
        to.fixedLong(report.digest()).unsignedByte(report.isSettled() ? 1 : 0);
        dots(report.yours());
    }

    private MessageWriter span(Span span) {
        to.sized(span.from()).sized(span.to()).varint(span.rowsMax());
        return this;
    }

    private MessageWriter page(Page page) {
        to.list(page.rows().entrySet(), each -> row(each.getKey(), each.getValue()));
        to.optional(page.next(), to::sized);
        return dots(page.seen());
    }

    private MessageWriter changes(SortedMap<Dot, Bytes> changes) {
        to.list(
                changes.entrySet(),
                each -> to.varint(each.getKey().number()).sized(each.getValue()));
        return this;
    }

    void hint(Hint hint) {
        hintId(hint.id()).row(hint.key(), hint.row());
        to.varint(hint.keptMillis());
    }

    private MessageWriter hintId(Hint.Id id) {
        to.varint(id.seat()).varint(id.dot().number());
        return this;
    }

    private void row(Bytes key, Row row) {
        RowCodec.write(to.sized(key), row);
    }

    private MessageWriter dots(Dots dots) {
        RowCodec.write(to, dots);
        return this;
    }
}
