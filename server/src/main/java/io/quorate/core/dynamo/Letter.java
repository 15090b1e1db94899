package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.PeerMessage;

import java.util.Optional;

/** A message, with the version of the ring that its sender knows. */
public record Letter(long edition, Message message) implements PeerMessage {

    private static final int OVERHEAD_BYTES = 64;
    private static final int NODE_BYTES = NodeId.CHARACTERS_MAX + 2;
    private static final int DOT_BYTES = 2 * Long.BYTES;

    /**
     * The response of a member whose part in the ring is not running. Other requests are retried,
     * but silence would leave the outcome of a write unknown.
     */
    public Optional<Letter> refusal() {
        if (!(message instanceof Message.Coordinate write)) return Optional.empty();
        return Optional.of(
                new Letter(edition, new Message.Coordinated(write.id(), Refusals.NOT_SERVING)));
    }

    /** At least the size of its encoding, because links fill their frames by it. */
    @Override
    public int bytes() {
        return OVERHEAD_BYTES
                + switch (message) {
                    case Message.Coordinate it -> it.bytes();
                    case Message.Merge it -> it.key().size() + it.row().bytes();
                    case Message.KeepHint it -> it.key().size() + it.row().bytes();
                    case Message.Fetch it ->
                            it.span().from().size() + it.span().to().size() + it.demand().bytes();
                    case Message.Fetched it -> it.page().bytes() + it.lost().bytes();
                    case Message.Compare it -> it.report().bytes();
                    case Message.Compared it -> it.report().bytes();
                    case Message.Pull it -> it.wanted().bytes();
                    case Message.Missing it ->
                            it.page().bytes()
                                    + it.closed().bytes()
                                    + DOT_BYTES * it.changes().size()
                                    + it.changes().values().stream().mapToInt(Bytes::size).sum();
                    case Message.Walk it -> it.from().size();
                    case Message.Walked it -> it.page().bytes() + it.closed().bytes();
                    case Message.Hints it -> it.hints().stream().mapToInt(Hint::bytes).sum();
                    case Message.TakeHints it -> DOT_BYTES * it.taken().size();
                    case Message.NewRing it -> NODE_BYTES * it.ring().seats().size();
                    case Message.Coordinated it -> bytes(it.reply());
                    case Message.Merged _,
                            Message.HintKept _,
                            Message.Declined _,
                            Message.HintsWait _ ->
                            0;
                };
    }

    private static int bytes(Reply.OfWrite reply) {
        return switch (reply) {
            case Reply.Done it -> bytes(it.receipt()) + it.session().bytes();
            case Reply.Unknown it -> it.why().length() + it.receipt().map(Letter::bytes).orElse(0);
            case Reply.Refused it -> it.why().length();
        };
    }

    private static int bytes(Reply.Receipt receipt) {
        int nodes = receipt.replicas().size() + receipt.hints().size();
        return receipt.context().size() + NODE_BYTES * nodes;
    }
}
