package io.quorate.core.paxos;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Refusal;

import java.util.OptionalLong;

/** The reads of one turn at this node. */
record LocalRead(PaxosContext context, long ticket) implements ReadRounds.Reader {

    @Override
    public void respond(OptionalLong slot) {
        if (slot.isPresent()) context.emit(new Effect.ServeRead(ticket, slot.getAsLong()));
        else refuse(new Refusal.NotConfirmed());
    }

    void refuse(Refusal why) {
        context.emit(new Effect.RefuseRead(ticket, why));
    }
}
