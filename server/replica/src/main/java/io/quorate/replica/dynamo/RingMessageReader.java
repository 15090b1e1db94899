package io.quorate.replica.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RingCodec;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.command.Limits;
import io.quorate.core.dynamo.api.ClockReport;
import io.quorate.core.dynamo.api.Hint;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RowPage;
import io.quorate.core.dynamo.api.ScanRange;
import io.quorate.core.engine.Members;
import io.quorate.core.store.RowReader;
import io.quorate.replica.dynamo.RingEnvelopeCodec.Kind;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Decodes the messages of a quorum keyspace, and limits the size of every key and list. */
record RingMessageReader(RowReader from) {

    /** The limit on the rows in a decoded message, well above the size of any page. */
    private static final int ROWS_MAX = 1_024;

    private static final Kind[] KINDS = Kind.values();

    RingMessage message() {
        return message(from.choice(KINDS));
    }

    private RingMessage batched() {
        Kind kind = from.choice(KINDS);
        if (kind != Kind.MERGE && kind != Kind.MERGED)
            throw from.malformed("has a batch with " + kind);
        return message(kind);
    }

    private RingMessage message(Kind kind) {
        return switch (kind) {
            case COORDINATE, COORDINATE_WITH_TERMS, COORDINATE_MUTATION -> coordinate(kind);
            case COORDINATED -> new RingMessage.Coordinated(from.varint(), reply());
            case MERGE -> new RingMessage.Merge(from.varint(), key(), row());
            case MERGED -> new RingMessage.Merged(from.varint());
            case BATCH ->
                    new RingMessage.Batch(from.list(RingMessage.Batch.MESSAGES_MAX, this::batched));
            case FETCH -> new RingMessage.Fetch(from.varint(), span(), dots());
            case FETCHED -> new RingMessage.Fetched(from.varint(), page(), dots());
            case DECLINED -> new RingMessage.Declined(from.varint());
            case COMPARE -> new RingMessage.Compare(report());
            case COMPARED -> new RingMessage.Compared(report());
            case PULL -> new RingMessage.Pull(dots());
            case MISSING -> new RingMessage.Missing(map(this::dot, this::key), page(), dots());
            case WALK -> new RingMessage.FullSyncRequest(from.varint(), from.sized());
            case WALKED -> new RingMessage.FullSyncResponse(from.varint(), page(), dots());
            case KEEP_HINT -> new RingMessage.KeepHint(from.varint(), hintId(), key(), row());
            case HINT_KEPT -> new RingMessage.HintKept(from.varint());
            case HINTS_WAIT -> new RingMessage.HintsWait();
            case TAKE_HINTS -> new RingMessage.TakeHints(from.list(ROWS_MAX, this::hintId));
            case HINTS -> new RingMessage.Hints(from.list(ROWS_MAX, this::hint));
            case NEW_RING -> new RingMessage.NewRing(RingCodec.ring(from));
        };
    }

    /** Reads a forwarded write. Its oldest kind has no options, and implies their defaults. */
    private RingMessage coordinate(Kind kind) {
        long id = from.varint();
        Bytes key = key();
        Row observed;
        Mutation mutation;
        if (kind == Kind.COORDINATE_MUTATION) {
            observed = row();
            mutation = mutation();
        } else {
            mutation = Mutation.of(from.optional(from::sized));
            observed = new Row(List.of(), dots());
        }
        boolean hasOptions = kind != Kind.COORDINATE;
        return new RingMessage.Coordinate(
                id,
                key,
                mutation,
                observed,
                from.intVarint(),
                from.choice(RingRequest.QuorumMode.values()),
                from.varint(),
                session(),
                hasOptions ? from.varint() : RingRequest.SESSION_WAIT_NANOS,
                hasOptions ? from.unsignedByte() == 1 : !observed.context().isEmpty(),
                true);
    }

    private Mutation mutation() {
        return switch (from.choice(RingEnvelopeCodec.MutationKind.values())) {
            case PUT -> new Mutation.Put(from.sized(), ttlMillis());
            case DELETE -> new Mutation.Delete();
            case INCREMENT -> new Mutation.Increment(from.fixedLong());
            case ADD -> new Mutation.Add(from.sized(), ttlMillis());
            case REMOVE -> new Mutation.Remove(from.sized());
        };
    }

    private long ttlMillis() {
        long millis = from.varint();
        if (millis > Limits.TTL_NANOS_MAX / 1_000_000)
            throw from.malformed("has a time to live that is too long");
        return millis;
    }

    private RingReply.WriteReply reply() {
        return switch (from.choice(RingEnvelopeCodec.ReplyKind.values())) {
            case DONE -> new RingReply.Done(receipt(), session(), OptionalLong.empty());
            case DONE_WITH_SUM ->
                    new RingReply.Done(receipt(), session(), OptionalLong.of(from.fixedLong()));
            case UNKNOWN -> new RingReply.Unknown(from.text(), from.optional(this::receipt));
            case REFUSED ->
                    new RingReply.Refused(from.choice(RingReply.Reason.values()), from.text());
        };
    }

    private RingReply.Receipt receipt() {
        return new RingReply.Receipt(
                dot(), from.sized(), from.intVarint(), from.intVarint(), nodes(), nodes());
    }

    private List<NodeId> nodes() {
        return from.list(Members.MEMBERS_MAX, () -> new NodeId(from.text()));
    }

    private RingSession session() {
        RingSession.Guarantee[] all = RingSession.Guarantee.values();
        return new RingSession(
                dots(), dots(), new TreeSet<>(from.list(all.length, () -> from.choice(all))));
    }

    private ClockReport report() {
        return new ClockReport(
                from.choice(ReplicaCondition.values()),
                dots(),
                dots(),
                from.fixedLong(),
                from.unsignedByte() == 1,
                dots());
    }

    private ScanRange span() {
        return new ScanRange(from.sized(), from.sized(), from.intVarint());
    }

    private RowPage page() {
        return new RowPage(map(this::key, this::row), from.optional(this::key), dots());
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
        if (key.size() > Limits.KEY_BYTES_MAX) throw from.malformed("has a key that is too long");
        return key;
    }

    private Row row() {
        return RowCodec.row(from);
    }

    private Dot dot() {
        return new Dot(from.varint());
    }

    private DotSet dots() {
        return RowCodec.dots(from);
    }
}
