package io.quorate.api.etcd;

import io.quorate.call.memory.ResponseBudget;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;

/**
 * A queue that runs multi-page range reads ("lists") one at a time. Keyspaces take turns, and each
 * keyspace's reads run in arrival order. Runs on the event loop.
 *
 * <p>The node limits the memory for responses that clients have not read yet. A keyspace that has
 * used up its share of that memory is skipped until memory is free again.
 */
final class ListTurns {

    /** One range read's entry in the queue, from its arrival until {@link #end}. */
    final class Turn {

        /** Completes when the range read may run. */
        final CompletableFuture<Void> begun = new CompletableFuture<>();

        private final Keyspace keyspace;

        private Turn(Keyspace keyspace) {
            this.keyspace = keyspace;
        }

        /**
         * Removes this range read from the queue. If this read was running, the next read can
         * start. Call this method only once.
         */
        void end() {
            keyspace.turns.remove(this);
            if (keyspace.turns.isEmpty()) keyspaces.remove(keyspace.id);
            if (!running.equals(Optional.of(this))) return;
            if (!keyspace.turns.isEmpty()) keyspaces.putLast(keyspace.id, keyspace);
            running = Optional.empty();
            beginNext();
        }
    }

    private final class Keyspace {

        final int id;
        final ResponseBudget share;

        /**
         * This keyspace's running and queued reads. The limit on open calls bounds their number.
         */
        final SequencedSet<Turn> turns = new LinkedHashSet<>();

        private boolean awaitsRoom;

        Keyspace(int id, ResponseBudget share) {
            this.id = id;
            this.share = share;
        }

        void awaitRoom() {
            if (awaitsRoom) return;
            awaitsRoom = true;
            share.whenAvailable(() -> {
                awaitsRoom = false;
                beginNext();
            });
        }
    }

    /** The keyspaces with running or queued reads, in round-robin order. */
    private final SequencedMap<Integer, Keyspace> keyspaces = new LinkedHashMap<>();

    private Optional<Turn> running = Optional.empty();

    /**
     * Queues a range read. If the read can run at once, the returned turn's future {@code begun} is
     * already complete.
     */
    Turn add(int keyspace, ResponseBudget share) {
        var turn = new Turn(keyspaces.computeIfAbsent(keyspace, id -> new Keyspace(id, share)));
        turn.keyspace.turns.add(turn);
        beginNext();
        return turn;
    }

    private void beginNext() {
        if (running.isPresent()) return;
        for (Keyspace keyspace : keyspaces.values()) {
            if (keyspace.share.mayBeginLarge()) {
                running = Optional.of(keyspace.turns.getFirst());
                running.get().begun.complete(null);
                return;
            }
            keyspace.awaitRoom();
        }
    }
}
