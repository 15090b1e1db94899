package io.quorate.replica;

import io.quorate.core.engine.Effect;

import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Messages that may be sent only after an fsync of this node's journal. They are ordered by ticket,
 * the sequence number of the journal write that each waits for.
 */
final class DeferredSends {

    private final ArrayDeque<Effect.SendOnceDurable> waiting = new ArrayDeque<>();
    private long durable;

    /** Sends a message once the journal write that it depends on is durable, which may be now. */
    void add(Effect.SendOnceDurable deferred, Consumer<Effect.SendOnceDurable> send) {
        if (deferred.ticket() <= durable && waiting.isEmpty()) {
            send.accept(deferred);
        } else {
            while (!waiting.isEmpty() && replaces(deferred, waiting.peekLast())) {
                waiting.removeLast();
            }
            waiting.add(deferred);
        }
    }

    private static boolean replaces(Effect.SendOnceDurable next, Effect.SendOnceDurable last) {
        return next.ticket() == last.ticket()
                && next.to().equals(last.to())
                && next.message().replaces(last.message());
    }

    /** Sends the messages that waited for the journal writes up to this sequence number. */
    void durable(long ticket, Consumer<Effect.SendOnceDurable> send) {
        durable = Math.max(durable, ticket);
        while (!waiting.isEmpty() && waiting.peek().ticket() <= durable) {
            send.accept(waiting.poll());
        }
    }
}
