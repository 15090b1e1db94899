package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.engine.PeerMessage;

/** A message, with the edition of the ring that its sender knows. */
public record Letter(long edition, Message message) implements PeerMessage {

    private static final int OVERHEAD_BYTES = 64;

    @Override
    public int bytes() {
        return OVERHEAD_BYTES
                + switch (message) {
                    case Message.Coordinate it -> it.bytes();
                    case Message.Merge it -> it.key().size() + it.row().bytes();
                    case Message.KeepHint it -> it.key().size() + it.row().bytes();
                    case Message.Fetch it ->
                            it.span().from().size() + it.span().to().size() + it.demand().bytes();
                    case Message.Fetched it -> it.page().bytes();
                    case Message.Compare it -> it.report().bytes();
                    case Message.Compared it -> it.report().bytes();
                    case Message.Pull it -> it.wanted().bytes();
                    case Message.Missing it ->
                            it.page().bytes()
                                    + it.changes().values().stream().mapToInt(Bytes::size).sum();
                    case Message.Walk it -> it.from().size();
                    case Message.Walked it -> it.page().bytes();
                    case Message.Hints it -> it.hints().stream().mapToInt(Hint::bytes).sum();
                    case Message.TakeHints it -> 2 * Long.BYTES * it.taken().size();
                    case Message.NewRing it -> OVERHEAD_BYTES * it.ring().seats().size();
                    case Message.Coordinated _ -> 4 * OVERHEAD_BYTES;
                    case Message.Merged _,
                            Message.HintKept _,
                            Message.Declined _,
                            Message.HintsWait _ ->
                            0;
                };
    }
}
