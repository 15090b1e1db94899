package io.quorate.cli.placement;

import io.quorate.cli.base.Poller;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.base.WaitLimit;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Placement;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Waits for replica moves to finish, and prints the reason if a move is blocked. */
public record PlacementWait(Subcommand command, KvClient client, WaitLimit limit) {

    private static final long PAUSE_NANOS = 200_000_000;

    /**
     * Polls the placement status until there is no group left to wait for, and returns the last
     * status. Returns empty if the timeout or Ctrl-C comes first.
     *
     * @param awaited picks from a status the groups that are still being waited for
     */
    public Optional<Placement.Status> until(
            Function<Placement.Status, List<Placement.Group>> awaited) {
        Set<String> told = new HashSet<>();
        Predicate<Placement.Status> isDone =
                status -> {
                    List<Placement.Group> groups = awaited.apply(status);
                    groups.stream()
                            .filter(group -> group.obstacle().isPresent() && !command.wantsJson())
                            .flatMap(group -> PlacementFormatter.note(group).stream())
                            .filter(told::add)
                            .forEach(note -> command.streams().error(note + "."));
                    return groups.isEmpty();
                };
        return new Poller(PAUSE_NANOS, limit::isReached, command::wasInterrupted)
                .await(() -> status().filter(isDone), Optional::isPresent);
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
