package io.quorate.api;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.quorate.auth.AccessControl;
import io.quorate.auth.AccessControl.Port;
import io.quorate.auth.SelectedKeyspace;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.engine.GroupId;
import io.quorate.wire.KeyspaceHeader;

import java.util.Optional;

/**
 * Holds the keyspace that a call uses when a request does not name a keyspace. The call's keyspace
 * header selects that keyspace. Without the header, the user's own default ("home") keyspace is
 * selected. Runs on the event loop.
 */
final class KeyspaceSelection {

    private final boolean isPossible;

    /**
     * The keyspace for requests that name none. This is the call's keyspace header, if present.
     * Otherwise it is the user's own default ("home") keyspace, which is known only after
     * authentication. Empty if there is neither.
     */
    private Optional<String> name;

    /**
     * Whether the client has sent the call to the default consensus group (group 1), although the
     * selected keyspace is stored in another group.
     */
    private boolean isMisrouted;

    /**
     * Whether to refuse the latest request and tell the client to name the keyspace. True if that
     * request named no keyspace, and was sent to group 1 although the selected keyspace is in
     * another consensus group.
     */
    private boolean needsName;

    KeyspaceSelection(MethodSpec<?> spec, Port port, Metadata headers, AccessControl access) {
        boolean applies = port != Port.PEERS && spec.is(MethodSpec.Trait.IN_KEYSPACE);
        name = applies ? Optional.ofNullable(headers.get(KeyspaceHeader.KEY)) : Optional.empty();
        isPossible = applies && (name.isPresent() || access.hasHomes());
    }

    /**
     * Whether this call might have a selected keyspace, which replaces the cluster's default
     * keyspace in requests that name none. True if the call has the keyspace header, or if any user
     * has their own default ("home") keyspace. Always false on the peer port, and for methods that
     * do not operate in a keyspace.
     */
    boolean isPossible() {
        return isPossible;
    }

    Optional<String> name() {
        return name;
    }

    /** Records which keyspace was selected, and to which group the call goes. */
    void set(Optional<SelectedKeyspace> keyspace, GroupId routed) {
        name = keyspace.map(SelectedKeyspace::name);
        isMisrouted = routed.isFirst() && keyspace.isPresent() && !keyspace.get().group().isFirst();
    }

    /**
     * The error that tells the client to name the keyspace in its request; empty if no name is
     * needed.
     *
     * <p>Some clients, such as the Java client, route requests to consensus groups themselves. They
     * send a request without a keyspace name to group 1, the group of the cluster's default
     * keyspace. That is wrong for a user whose own default ("home") keyspace is in another group.
     */
    Optional<StatusRuntimeException> whyMustBeNamed() {
        return needsName
                ? Optional.of(KeyspaceErrors.nameHome(name.orElseThrow()))
                : Optional.empty();
    }

    /**
     * Wraps a listener to fill in missing keyspace names. If a request names no keyspace, the
     * wrapper inserts the selected keyspace's name. This happens before auditing and authorization.
     */
    <Q> ServerCall.Listener<Q> filling(ServerCall.Listener<Q> next) {
        if (!isPossible) return next;
        return new SimpleForwardingServerCallListener<>(next) {
            @Override
            public void onMessage(Q request) {
                Q filled =
                        name.filter(keyspace -> !keyspace.equals(Keyspaces.DEFAULT_NAME))
                                .map(keyspace -> KeyspaceFiller.fill(request, keyspace))
                                .orElse(request);
                needsName = isMisrouted && !filled.equals(request);
                super.onMessage(filled);
            }
        };
    }
}
