package io.quorate.replica.quorum;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.RingCodec;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.command.Limits;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.dynamo.Hint;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Page;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.Report;
import io.quorate.core.dynamo.Session;
import io.quorate.core.dynamo.Span;
import io.quorate.core.engine.Members;
import io.quorate.core.store.RowReader;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Reads what {@link MessageWriter} writes, and bounds every key and list. */
record MessageReader(RowReader from) {

    /** Well above the rows of any page. */
    private static final int ROWS_MAX = 1_024;

    Message message() {
        return switch (from.choice(LetterCodec.Kind.values())) {
            case COORDINATE -> write();
            case COORDINATE_WITH_TERMS -> withTerms(write());
            case COORDINATED -> new Message.Coordinated(from.varint(), reply());
            case MERGE -> new Message.Merge(from.varint(), key(), row());
            case MERGED -> new Message.Merged(from.varint());
            case FETCH -> new Message.Fetch(from.varint(), span(), dots());
            case FETCHED -> new Message.Fetched(from.varint(), page(), dots());
            case DECLINED -> new Message.Declined(from.varint());
            case COMPARE -> new Message.Compare(report());
            case COMPARED -> new Message.Compared(report());
            case PULL -> new Message.Pull(dots());
            case MISSING -> new Message.Missing(map(this::dot, this::key), page(), dots());
            case WALK -> new Message.Walk(from.varint(), from.sized());
            case WALKED -> new Message.Walked(from.varint(), page(), dots());
            case KEEP_HINT -> new Message.KeepHint(from.varint(), hintId(), key(), row());
            case HINT_KEPT -> new Message.HintKept(from.varint());
            case HINTS_WAIT -> new Message.HintsWait();
            case TAKE_HINTS -> new Message.TakeHints(from.list(ROWS_MAX, this::hintId));
            case HINTS -> new Message.Hints(from.list(ROWS_MAX, this::hint));
            case NEW_RING -> new Message.NewRing(RingCodec.ring(from));
        };
    }

    private Message withTerms(Message.Coordinate plain) {
        return new Message.Coordinate(
                plain.id(),
                plain.key(),
                plain.value(),
                plain.context(),
                plain.w(),
                plain.counting(),
                plain.timeoutNanos(),
                plain.session(),
                from.varint(),
                from.unsignedByte() == 1);
    }

    private Message.Coordinate write() {
        return new Message.Coordinate(
                from.varint(),
                key(),
                from.optional(from::sized),
                dots(),
                from.intVarint(),
                from.choice(Call.Counting.values()),
                from.varint(),
                session());
    }

    private Reply.OfWrite reply() {
        return switch (from.choice(LetterCodec.Ending.values())) {
            case DONE -> new Reply.Done(receipt(), session());
            case UNKNOWN -> new Reply.Unknown(from.text(), from.optional(this::receipt));
            case REFUSED -> new Reply.Refused(from.choice(Reply.Reason.values()), from.text());
        };
    }

    private Reply.Receipt receipt() {
        return new Reply.Receipt(
                dot(), from.sized(), from.intVarint(), from.intVarint(), nodes(), nodes());
    }

    private List<NodeId> nodes() {
        return from.list(Members.MEMBERS_MAX, () -> new NodeId(from.text()));
    }

    private Session session() {
        Session.Guarantee[] all = Session.Guarantee.values();
        return new Session(
                dots(), dots(), new TreeSet<>(from.list(all.length, () -> from.choice(all))));
    }

    private Report report() {
        return new Report(
                from.choice(Condition.values()),
                dots(),
                dots(),
                from.fixedLong(),
                from.unsignedByte() == 1,
                dots());
    }

    private Span span() {
        return new Span(from.sized(), from.sized(), from.intVarint());
    }

    private Page page() {
        return new Page(map(this::key, this::row), from.optional(this::key), dots());
    }

    Hint hint() {
        return new Hint(hintId(), key(), row(), from.varint());
    }

    private Hint.Id hintId() {
        return new Hint.Id(from.intVarint(), dot());
    }

    private <K, V> SortedMap<K, V> map(Supplier<K> key, Supplier<V> value) {
        SortedMap<K, V> map = new TreeMap<>();
        for (var entry : from.list(ROWS_MAX, () -> Map.entry(key.get(), value.get()))) {
            map.put(entry.getKey(), entry.getValue());
        }
        return map;
    }

    private Bytes key() {
        Bytes key = from.sized();
        if (key.size() > Limits.KEY_BYTES_MAX) throw from.broken("has a key that is too long");
        return key;
    }

    private Row row() {
        return RowCodec.row(from);
    }

    private Dot dot() {
        return new Dot(from.varint());
    }

    private Dots dots() {
        return RowCodec.dots(from);
    }
}
