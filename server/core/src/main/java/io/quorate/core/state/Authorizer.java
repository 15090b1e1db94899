package io.quorate.core.state;

import io.quorate.core.access.Access;
import io.quorate.core.access.Caller;
import io.quorate.core.access.Owner;
import io.quorate.core.access.Privileges;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.RequiredPermissions;
import io.quorate.core.state.table.AccountTable;
import io.quorate.core.state.table.ClientTable;
import io.quorate.core.state.table.ClusterVersionTable;
import io.quorate.core.state.table.LeaseTable;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntPredicate;

/**
 * Authorizes each command when it is applied, against the permissions at its place in the log. The
 * member that accepted the command has checked it before, but permissions may have changed since. A
 * refused command changes no row.
 *
 * @param isOnlyKeyspace whether a keyspace has this group to itself
 */
record Authorizer(
        AccountTable accounts,
        ClientTable clients,
        LeaseTable leases,
        ClusterVersionTable version,
        IntPredicate isOnlyKeyspace) {

    /** Whether a command is executed or refused. */
    sealed interface Verdict {

        record Execute(Command command, Owner owner) implements Verdict {}

        record Refuse(Rejection why) implements Verdict {}
    }

    Verdict authorize(Command command) {
        if (!accounts.now().isEnabled() || RequiredPermissions.isOfMembers(command)) {
            return new Verdict.Execute(command.withoutUser(), Owner.ANYONE);
        }
        Command.By request =
                command instanceof Command.By by
                        ? by
                        : new Command.By(Caller.ANONYMOUS, Command.Purpose.DIRECT, command);
        Optional<Privileges> user = accounts.privileges(request.caller());
        if (version.now() < ClusterVersion.WITH_ETCD_USERS)
            user = user.map(Privileges::needingRightLock);
        Owner owner = Owner.of(request.caller(), user);
        Access access =
                user.map(its -> its.authorize(of -> isAllowed(request, of)))
                        .orElse(Access.UNAUTHENTICATED);
        if (access != Access.ALLOWED) {
            Optional<Outcome> earlier =
                    request.command() instanceof Command.Once once
                            ? clients.earlierOutcome(once, owner)
                            : Optional.empty();
            // An earlier attempt of this write began a two-phase commit that may still succeed.
            // Make the client retry, rather than tell it that the write was denied.
            if (earlier.filter(Outcome.Begun.class::isInstance).isPresent())
                return new Verdict.Refuse(new Rejection.KeyLocked());
            boolean wasDone = earlier.filter(Authorizer::isDone).isPresent();
            boolean maySignInAgain =
                    access == Access.UNAUTHENTICATED && !request.caller().isAnonymous();
            return new Verdict.Refuse(
                    wasDone && !maySignInAgain
                            ? new Rejection.ResponseWithheld()
                            : new Rejection.Forbidden(access));
        }
        OptionalLong foreign = foreignLease(request, owner);
        return foreign.isPresent()
                ? new Verdict.Refuse(new Rejection.UnknownLease(foreign.getAsLong()))
                : new Verdict.Execute(request.command(), owner);
    }

    private boolean isAllowed(Command.By request, Privileges user) {
        return RequiredPermissions.areMet(request, user)
                || (request.command() instanceof Command.Compact && user.ownsAny(isOnlyKeyspace));
    }

    /** Authorizes this group's part of a transaction, as the user who began the transaction. */
    Verdict authorizePart(Command.Prepare prepare) {
        return authorize(
                new Command.By(prepare.caller(), Command.Purpose.DIRECT, prepare.part().txn()));
    }

    private static boolean isDone(Outcome outcome) {
        return !(outcome instanceof Outcome.Refused(Rejection why))
                || why instanceof Rejection.ResponseNotCached;
    }

    /** Finds a lease that a lock operation uses although it belongs to another user. */
    private OptionalLong foreignLease(Command.By request, Owner owner) {
        return request.purpose() == Command.Purpose.LOCK
                        && request.command() instanceof Command.Change change
                ? RequiredPermissions.leasesOfLock(change)
                        .filter(lease -> leases.isForeign(lease, owner))
                        .findFirst()
                : OptionalLong.empty();
    }
}
