package io.quorate.cli.placement;

import io.quorate.cli.base.Subcommand;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Placement;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Waits for moves of replicas, and prints what holds them up. A move has no time limit. */
public record PlacementWait(Subcommand command, KvClient client) {

    private static final long PAUSE_NANOS = 200_000_000;

    /** Polls until no group is awaited. Returns that status, or empty after Ctrl-C. */
    public Optional<Placement.Status> until(
            Function<Placement.Status, List<Placement.Group>> awaited) {
        Set<String> told = new HashSet<>();
        for (; !command.wasInterrupted(); LockSupport.parkNanos(PAUSE_NANOS)) {
            Optional<Placement.Status> status = status();
            if (status.isEmpty()) continue;
            List<Placement.Group> groups = awaited.apply(status.get());
            if (groups.isEmpty()) return status;
            if (command.wantsJson()) continue;
            groups.stream()
                    .filter(group -> group.obstacle().isPresent())
                    .flatMap(group -> PlacementFormatter.note(group).stream())
                    .filter(told::add)
                    .forEach(note -> command.streams().error(note + "."));
        }
        return Optional.empty();
    }

    private Optional<Placement.Status> status() {
        try {
            return Optional.of(client.placement().status());
        } catch (KvException why) {
            if (why.reason().mayPass() || command.wasInterrupted()) return Optional.empty();
            throw why;
        }
    }
}
