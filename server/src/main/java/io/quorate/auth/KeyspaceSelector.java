package io.quorate.auth;

import static java.util.function.Predicate.not;

import io.grpc.StatusRuntimeException;
import io.quorate.call.AccessErrors;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.access.Access;
import io.quorate.core.access.User;
import io.quorate.core.command.Keyspaces;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Selects the keyspace for a call whose requests name no keyspace. If the call's port or a header
 * gives a keyspace, that keyspace is used. Otherwise the calling user's home keyspace (a per-user
 * default) is used. Runs on the event loop.
 */
public final class KeyspaceSelector {

    private final AccessControl node;
    private final Credential credential;

    KeyspaceSelector(AccessControl node, Credential credential) {
        this.node = node;
        this.credential = credential;
    }

    /**
     * Selects the call's keyspace. Calls back at once, unless this node must first fetch the latest
     * users and keyspaces from the leader.
     *
     * @param named the keyspace name from the call's header, or the keyspace configured for the
     *     port that received the call; empty if there is neither
     * @param then receives the selected keyspace. The result is empty if {@code named} is empty and
     *     the user has no default ("home") keyspace of their own
     */
    public void select(
            Optional<String> named,
            Consumer<StatusRuntimeException> refused,
            Consumer<Optional<SelectedKeyspace>> then) {
        Optional<SelectedKeyspace> found = find(named);
        if (found.isPresent() || (named.isEmpty() && user().filter(not(User::hasHome)).isPresent()))
            then.accept(found);
        else node.sync().catchUp(isCurrent -> conclude(named, isCurrent, refused, then));
    }

    private void conclude(
            Optional<String> named,
            boolean isCurrent,
            Consumer<StatusRuntimeException> refused,
            Consumer<Optional<SelectedKeyspace>> then) {
        Optional<SelectedKeyspace> found = find(named);
        if (found.isPresent() || (named.isEmpty() && user().filter(User::hasHome).isEmpty()))
            then.accept(found);
        else refused.accept(isCurrent ? whyNot(named) : AccessErrors.notConfirmed());
    }

    private Optional<User> user() {
        return node.authenticator.user(credential);
    }

    private Optional<SelectedKeyspace> find(Optional<String> named) {
        KnownRights known = node.rights();
        return named.isPresent()
                ? known.select(named.get())
                        .filter(keyspace -> access(keyspace.id()) == Access.ALLOWED)
                : user().filter(User::hasHome).flatMap(user -> known.select(user.home()));
    }

    /**
     * The error for a keyspace that could not be selected. A nonexistent keyspace is reported as
     * "not found" only to users who are allowed to see all keyspaces. Other users get an access
     * error, so that they cannot find out which names exist.
     */
    private StatusRuntimeException whyNot(Optional<String> named) {
        if (named.isEmpty())
            return ApiError.KEYSPACE_NOT_FOUND.notDone(
                    "the home keyspace of this user was deleted");
        Access access = access(KnownRights.NO_KEYSPACE);
        if (access != Access.ALLOWED) return AccessErrors.of(access);
        return Keyspaces.whyInvalidName(named.get())
                .map(GrpcErrors::invalid)
                .orElseGet(() -> KeyspaceErrors.notFound(named.get()));
    }

    private Access access(int keyspace) {
        KnownRights known = node.rights();
        if (!known.first().isEnabled()) return Access.ALLOWED;
        // Every user may select the default keyspace, because its existence is no secret.
        return node.authenticator
                .caller(credential)
                .map(caller ->
                        known.authorize(
                                known.first(),
                                caller,
                                user -> keyspace == Keyspaces.DEFAULT || user.sees(keyspace)))
                .orElse(Access.UNAUTHENTICATED);
    }
}
