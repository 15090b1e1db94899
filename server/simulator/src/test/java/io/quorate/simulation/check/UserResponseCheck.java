package io.quorate.simulation.check;

import io.quorate.core.InvariantViolation;
import io.quorate.core.access.Access;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.simulation.model.RightsModel;
import io.quorate.simulation.model.StateModel;
import io.quorate.simulation.model.UsersModel;
import io.quorate.simulation.world.Situation;
import io.quorate.simulation.world.World;

import java.util.List;

/**
 * Checks the response to one user's command. It must be that of the model, for an entry that came
 * after the request. That entry must have found no older rights than its leader knew in group 1
 * when it took the request.
 */
public final class UserResponseCheck implements WriteCallback {

    private final World world;
    private final Command.By request;
    private final long knownVersion;
    private final long indexBefore;
    private final RightsModel rightsBefore;

    /**
     * @param knownVersion of the rights in group 1, on the node that takes the request now
     */
    public UserResponseCheck(World world, Command.By request, long knownVersion) {
        this.world = world;
        this.request = request;
        this.knownVersion = knownVersion;
        indexBefore = world.history().applied();
        rightsBefore = users().now();
    }

    private UsersModel users() {
        return world.history().state().users();
    }

    @Override
    public void done(Outcome outcome, ReplicaPosition position) {
        Outcome plain =
                outcome instanceof Outcome.Refused(Rejection.AccountsUnchanged _)
                        ? UsersModel.UNCHANGED
                        : outcome;
        List<UsersModel.Judgement> entries =
                users().judgementsAfter(indexBefore).stream()
                        .filter(its -> its.request().equals(request))
                        .toList();
        UsersModel.Judgement entry =
                entries.reversed().stream()
                        .filter(its -> its.outcome().equals(plain))
                        .findFirst()
                        .orElseThrow(() ->
                                new InvariantViolation(
                                        request
                                                + " is answered with "
                                                + outcome
                                                + ", and came to "
                                                + entries.stream()
                                                        .map(UsersModel.Judgement::outcome)
                                                        .toList()));
        InvariantViolation.require(
                entry.rights().version() >= knownVersion,
                "%s is judged by the rights of revision %d, and its leader knew those of %d",
                request,
                entry.rights().version(),
                knownVersion);
        count(entry);
    }

    @Override
    public void failed(Failure failure) {}

    private void count(UsersModel.Judgement entry) {
        boolean isInFirst = world.group().isFirst();
        boolean wasAllowed = rightsBefore.judge(request) == Access.ALLOWED;
        if (entry.isDenied()) {
            world.hit(Situation.COMMAND_DENIED_AT_APPLY);
            if (wasAllowed)
                world.hit(
                        isInFirst
                                ? Situation.RIGHT_TAKEN_BEFORE_APPLY
                                : Situation.RIGHT_TAKEN_BEFORE_APPLY_IN_A_GROUP);
        } else {
            world.hit(Situation.COMMAND_ALLOWED_AT_APPLY);
            if (!isInFirst && !wasAllowed) world.hit(Situation.NEW_RIGHT_COPIED_BEFORE_ITS_USE);
        }
        if (!(entry.outcome() instanceof Outcome.Refused(Rejection why))) return;
        StateModel state = world.history().state();
        if (why instanceof Rejection.ResponseWithheld) world.hit(Situation.RESPONSE_WITHHELD);
        if (why instanceof Rejection.UnknownLease(long lease) && state.leases().isLive(lease))
            world.hit(Situation.LEASE_OF_ANOTHER_USER_HIDDEN);
        if (why instanceof Rejection.UnknownClient(long client)
                && state.clients().all().containsKey(client))
            world.hit(Situation.CLIENT_OF_ANOTHER_USER_HIDDEN);
    }
}
