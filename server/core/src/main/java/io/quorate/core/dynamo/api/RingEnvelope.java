package io.quorate.core.dynamo.api;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.PeerMessage;

import java.util.List;
import java.util.Optional;

/** A message, with the version of the ring that its sender knows. */
public record RingEnvelope(long version, RingMessage message) implements PeerMessage {

    private static final int OVERHEAD_BYTES = 64;
    private static final int NODE_BYTES = NodeId.CHARACTERS_MAX + 2;
    private static final int DOT_BYTES = 2 * Long.BYTES;

    /**
     * The response to this message if this member is not running the keyspace. A write gets a
     * refusal, because without a response its outcome would be unknown. Other requests get no
     * response, because their senders can simply retry them.
     */
    public Optional<RingEnvelope> refusal() {
        if (!(message instanceof RingMessage.Coordinate write)) return Optional.empty();
        var refusal = new RingMessage.Coordinated(write.id(), RingRefusals.NOT_SERVING);
        return Optional.of(new RingEnvelope(version, refusal));
    }

    /**
     * The messages of a batch, each in an envelope of its own. Any other message stays as it is.
     */
    public List<RingEnvelope> unbatched() {
        if (!(message instanceof RingMessage.Batch batch)) return List.of(this);
        return batch.messages().stream().map(part -> new RingEnvelope(version, part)).toList();
    }

    /** An upper bound on the encoded size, used to batch messages into network frames. */
    @Override
    public int bytes() {
        return bytes(message);
    }

    private static int bytes(RingMessage message) {
        return OVERHEAD_BYTES
                + switch (message) {
                    case RingMessage.Batch it ->
                            it.messages().stream().mapToInt(RingEnvelope::bytes).sum();
                    case RingMessage.Coordinate it -> it.bytes();
                    case RingMessage.Merge it -> it.key().size() + it.row().bytes();
                    case RingMessage.KeepHint it -> it.key().size() + it.row().bytes();
                    case RingMessage.Fetch it ->
                            it.span().from().size()
                                    + it.span().to().size()
                                    + it.requiredDots().bytes();
                    case RingMessage.Fetched it -> it.page().bytes() + it.lost().bytes();
                    case RingMessage.Compare it -> it.report().bytes();
                    case RingMessage.Compared it -> it.report().bytes();
                    case RingMessage.Pull it -> it.wanted().bytes();
                    case RingMessage.Missing it ->
                            it.page().bytes()
                                    + it.closed().bytes()
                                    + DOT_BYTES * it.changes().size()
                                    + it.changes().values().stream().mapToInt(Bytes::size).sum();
                    case RingMessage.FullSyncRequest it -> it.from().size();
                    case RingMessage.FullSyncResponse it -> it.page().bytes() + it.closed().bytes();
                    case RingMessage.Hints it -> it.hints().stream().mapToInt(Hint::bytes).sum();
                    case RingMessage.TakeHints it -> DOT_BYTES * it.taken().size();
                    case RingMessage.NewRing it -> NODE_BYTES * it.ring().seats().size();
                    case RingMessage.Coordinated it -> bytes(it.reply());
                    case RingMessage.Merged _,
                            RingMessage.HintKept _,
                            RingMessage.Declined _,
                            RingMessage.HintsWait _ ->
                            0;
                };
    }

    private static int bytes(RingReply.WriteReply reply) {
        return switch (reply) {
            case RingReply.Done it -> bytes(it.receipt()) + it.session().bytes();
            case RingReply.Unknown it ->
                    it.why().length() + it.receipt().map(RingEnvelope::bytes).orElse(0);
            case RingReply.Refused it -> it.why().length();
        };
    }

    private static int bytes(RingReply.Receipt receipt) {
        int nodes = receipt.replicas().size() + receipt.hints().size();
        return receipt.context().size() + NODE_BYTES * nodes;
    }
}
