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
 * Finds the keyspace that a call means if its requests name none: the one that its port or header
 * names, or else the home of its user. Runs on the event loop.
 */
public final class KeyspaceSelector {

    private final AccessControl node;
    private final Credential credential;

    KeyspaceSelector(AccessControl node, Credential credential) {
        this.node = node;
        this.credential = credential;
    }

    /**
     * Calls back at once, unless this node must first catch up on users and keyspaces.
     *
     * @param then gets an empty result if nothing selects a keyspace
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

    /** Only a user who may see all keyspaces learns that one does not exist. */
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
        // The default keyspace is no secret.
        return node.authenticator
                .caller(credential)
                .map(
                        caller ->
                                known.authorize(
                                        known.first(),
                                        caller,
                                        user ->
                                                keyspace == Keyspaces.DEFAULT
                                                        || user.sees(keyspace)))
                .orElse(Access.UNAUTHENTICATED);
    }
}
