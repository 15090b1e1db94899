package io.quorate.simulation.node;

import io.quorate.core.InvariantViolation;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.journal.JournalQueue.Request;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.simulation.world.World;

import java.util.function.Consumer;

/**
 * The journal of a process as one replica uses it. The process may crash at each call, and the
 * replica may release only entries that its store has made durable.
 *
 * @param onPersist sees the records before the journal does
 * @param onRelease runs for each release that passes the check
 */
record CheckedJournal(
        SimulatedProcess process,
        World world,
        StateDirectories directories,
        Consumer<Effect.Persist> onPersist,
        Runnable onRelease)
        implements JournalPort {

    @Override
    public void submit(Request request) {
        switch (request) {
            case Request.Persist(GroupId group, Effect.Persist persist) -> persist(group, persist);
            case Request.Fetch(GroupId group, Effect.FetchEntries fetch) -> fetch(group, fetch);
            case Request.Release(GroupId group, long index) -> release(group, index);
            case Request.RemoveGroup _ -> throw new AssertionError("a replica removes no group");
        }
    }

    private void persist(GroupId group, Effect.Persist persist) {
        process.host().crashPoint();
        world.event("persists", process.host().index(), persist.ticket(), persist);
        onPersist.accept(persist);
        process.durability().submit(new Request.Persist(group, persist));
    }

    private void fetch(GroupId group, Effect.FetchEntries fetch) {
        process.host().crashPoint();
        process.durability().submit(new Request.Fetch(group, fetch));
    }

    private void release(GroupId group, long index) {
        process.host().crashPoint();
        InvariantViolation.require(
                index <= directories.durableApplied().index(),
                "%s gives up entries up to %d of %s, but only %s would be applied after a crash",
                process.host().id(),
                index,
                group,
                directories.durableApplied());
        onRelease.run();
        process.durability().submit(new Request.Release(group, index));
    }
}
