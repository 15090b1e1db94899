package io.quorate.api.etcd;

import io.quorate.call.memory.ResponseBudget;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;

/**
 * Lets one list of several pages run at a time. Keyspaces take turns, and the lists of one keyspace
 * run in the order in which they came. A keyspace is skipped while its share of the response budget
 * has no room, as when its clients do not read. Runs on the event loop.
 */
final class ListTurns {

    /** One list's place, from its arrival to its {@link #end}. */
    final class Turn {

        /** Completes when the list may run. */
        final CompletableFuture<Void> begun = new CompletableFuture<>();

        private final Keyspace keyspace;

        private Turn(Keyspace keyspace) {
            this.keyspace = keyspace;
        }

        /** Ends the turn, or leaves the queue if it has not begun. Call it once. */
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

        /** Bounded by the limit on open calls. */
        final SequencedSet<Turn> turns = new LinkedHashSet<>();

        private boolean awaitsRoom;

        Keyspace(int id, ResponseBudget share) {
            this.id = id;
            this.share = share;
        }

        void awaitRoom() {
            if (awaitsRoom) return;
            awaitsRoom = true;
            share.whenAvailable(
                    () -> {
                        awaitsRoom = false;
                        beginNext();
                    });
        }
    }

    /** The keyspaces that have lists, the next one first. */
    private final SequencedMap<Integer, Keyspace> keyspaces = new LinkedHashMap<>();

    private Optional<Turn> running = Optional.empty();

    /** Queues a list. Its turn may have begun when this returns. */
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
