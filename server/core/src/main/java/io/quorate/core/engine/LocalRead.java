package io.quorate.core.engine;

import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * A batch of this node's own linearizable reads, from one event loop iteration. The reads share one
 * request id: {@code ticket}, taken from their {@link Input.Read}.
 */
public record LocalRead(long ticket, Consumer<Effect> effects) implements ReadRounds.Reader {

    @Override
    public void respond(OptionalLong index) {
        if (index.isPresent()) effects.accept(new Effect.ServeRead(ticket, index.getAsLong()));
        else refuse(new Refusal.NotConfirmed());
    }

    public void refuse(Refusal why) {
        effects.accept(new Effect.RefuseRead(ticket, why));
    }
}
