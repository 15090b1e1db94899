package io.quorate.core.paxos;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Refusal;

import java.util.OptionalLong;

/** The reads of one turn at this node. */
record LocalRead(Seat seat, long ticket) implements ReadRounds.Reader {

    @Override
    public void answer(OptionalLong slot) {
        if (slot.isPresent()) seat.emit(new Effect.ServeRead(ticket, slot.getAsLong()));
        else refuse(new Refusal.NotConfirmed());
    }

    void refuse(Refusal why) {
        seat.emit(new Effect.RefuseRead(ticket, why));
    }
}
