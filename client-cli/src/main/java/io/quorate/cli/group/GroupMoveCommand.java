package io.quorate.cli.group;

import io.quorate.cli.base.WaitLimit;
import io.quorate.cli.placement.PlacementWait;
import io.quorate.client.Header;
import io.quorate.client.KvClient;
import io.quorate.client.Placement;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.Optional;

@Command(
        name = "move",
        description = "Moves a placed group's replica to another member.",
        footer = {
            "",
            "The old replica serves until the new one has caught up. The planner may move replicas",
            "back to restore the balance, unless you run 'kvctl placement pause'.",
            "",
            "Examples:",
            "  kvctl group move logs n1 n4 --wait",
            "  kvctl group move logs --cancel"
        })
final class GroupMoveCommand extends GroupCommand.Named {

    private enum State {
        OPEN,
        OVER
    }

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FROM",
            description = "The member that has the replica.")
    private String from = "";

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "TO",
            description = "The member that gets it.")
    private String to = "";

    @Option(
            names = "--wait",
            description =
                    "Wait until the move has ended."
                            + " If --timeout is given and ends before that, the exit code is 3.")
    private boolean waits;

    @Option(
            names = "--cancel",
            description = "Cancel the group's open move, unless its votes have switched.")
    private boolean cancels;

    @Override
    protected int run(KvClient client) throws IOException {
        if (cancels) rejectOptions("with --cancel", "--wait");
        if (cancels ? !from.isEmpty() : to.isEmpty())
            throw usageError("give either FROM and TO, or --cancel");
        var limit = new WaitLimit(this);
        int group = number(client);
        if (cancels) {
            Header cancelled = client.placement().cancelMove(group).header();
            return print("cancelling the move of group " + group, group, State.OPEN, cancelled);
        }
        Header begun = client.placement().move(group, from, to).header();
        String move = "group " + group + " from " + from + " to " + to;
        String moving = "moving " + move + ": see 'kvctl placement'";
        if (!waits) return print(moving, group, State.OPEN, begun);
        Optional<Placement.Status> ended =
                new PlacementWait(this, client, limit)
                        .until(status ->
                                status.group(group).filter(this::isMoving).stream().toList());
        if (ended.isEmpty()) {
            if (!wasInterrupted()) print(moving, group, State.OPEN, begun);
            return limit.giveUp("kvctl placement");
        }
        return ended.get().group(group).filter(placed -> placed.replicas().contains(to)).isPresent()
                ? print("moved " + move, group, State.OVER, begun)
                : refuse("MOVE_CANCELLED", "the move of " + move + " was cancelled");
    }

    private boolean isMoving(Placement.Group group) {
        return group.move()
                .filter(move -> move.from().equals(from) && move.to().equals(to))
                .isPresent();
    }

    private int print(String text, int group, State state, Header header) throws IOException {
        return print(
                text,
                json ->
                        json.field("number", group)
                                .field("cancelled", cancels)
                                .field("over", state == State.OVER)
                                .header(header));
    }
}
