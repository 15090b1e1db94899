package io.quorate.core.paxos;

import io.quorate.core.engine.Entry;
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
import io.quorate.core.paxos.synod.NoOpFiller;

import java.util.List;

/** Rejects messages that no correct node sends, to prevent overflows and unbounded work. */
final class MessageValidator {

    private static final long NUMBER_MAX = 1L << 62;

    /** How far a message's round may exceed the promised round. No real ballot jumps so far. */
    private static final long ROUND_JUMP_MAX = 1L << 36;

    private MessageValidator() {}

    /** Whether a message's rounds, slots and values are plausible, given the promised round. */
    static boolean isValid(PaxosMessage message, long promised) {
        long roundMax = promised + ROUND_JUMP_MAX;
        return switch (message) {
            case Poll _, ReadIndex _, TakeOver _, Removed _ -> true;
            case PollReply it -> it.promised() <= roundMax && isNumber(it.learned());
            case Prepare it -> isBallot(it.round(), roundMax) && isNumber(it.from());
            case Promise it -> isNumber(it.learned()) && isNumber(it.from()) && hasValidRuns(it);
            case Accept it ->
                    isBallot(it.round(), roundMax)
                            && isNumber(it.learned())
                            && isNumber(it.opening())
                            && areValid(it.values(), it.round());
            case Accepted it -> isNumber(it.learned()) && it.slots().size() <= Accepted.RANGES_MAX;
            case Refused it -> it.promised() <= roundMax;
            case Want it -> isAbove(it.slots(), 0);
            case Values it -> isNumber(it.learned()) && areValid(it.values(), roundMax);
            case ReadIndexReply it -> isNumber(it.slot().orElse(0));
        };
    }

    private static boolean isNumber(long number) {
        return number >= 0 && number <= NUMBER_MAX;
    }

    private static boolean isBallot(long round, long roundMax) {
        return round > NoOpFiller.ORIGIN && round <= roundMax;
    }

    private static boolean isAbove(SlotRange range, long slot) {
        return slot < range.first() && range.first() <= range.last() && isNumber(range.last());
    }

    /**
     * Checks that a promise's votes are in slot order, and not too far above the sender's commit
     * index. An acceptor votes at most AHEAD_SLOTS_MAX slots above its commit index. This check
     * allows twice that distance, because the commit index may be lower after a crash.
     */
    private static boolean hasValidRuns(Promise promise) {
        long last = Math.max(promise.learned(), promise.from() - 1);
        for (VoteRun run : promise.runs()) {
            if (!isAbove(run.slots(), last)) return false;
            last = run.slots().last();
            if (last - promise.learned() > 2 * PaxosConfig.AHEAD_SLOTS_MAX) return false;
        }
        return !promise.hasMore() || !promise.runs().isEmpty();
    }

    private static boolean areValid(List<Entry> values, long originMax) {
        if (values.isEmpty()) return true;
        long slot = values.getFirst().index();
        for (Entry value : values) {
            if (value.index() != slot++ || value.term() <= 0 || value.term() > originMax)
                return false;
            if (value.payload().size() > PaxosConfig.VALUE_BYTES_MAX) return false;
        }
        return isAbove(SlotRange.of(values), 0);
    }
}
