package io.quorate.api.partition;

import io.quorate.core.command.Keyspaces;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.DescribeKeyspaceRequest;
import io.quorate.v1.KeyspaceResponse;
import io.quorate.v1.KeyspacesGrpc;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * A describe-keyspace call from a Java client older than 0.5.0, which needs a workaround.
 *
 * <p>A keyspace can be created with an initial revision above 0. A kvctl older than 0.5.0 takes any
 * revision above 0 to mean that the keyspace has been written to, and then refuses an import that
 * preserves revisions. So until the keyspace's first write, this class reports revision 0, as a
 * 0.4.0 server does.
 *
 * <p>The workaround applies only to requests that go to group 1 (the metadata group) and have no
 * {@code context} field. That excludes two kinds of request, which get the true revision:
 *
 * <ul>
 *   <li>A lookup of which group holds the keyspace. That request has a {@code context}.
 *   <li>A request from a client-side cache, which goes to the keyspace's own group. If the cache
 *       saw revision 0, it would conclude that writes were lost.
 * </ul>
 */
record OldDescribeCall(Supplier<Directory> directory, DescribeKeyspaceRequest request) {

    boolean isNeededIn(GroupId group) {
        return group.isFirst() && !request.hasContext() && location().isPresent();
    }

    private Optional<KeyspaceLocation> location() {
        return directory
                .get()
                .named(request.getName())
                .filter(location -> location.firstRevision() > 0 && location.partition().isEmpty())
                .filter(location -> !location.isLost());
    }

    /**
     * Serves the call. First catches up with the cluster's metadata (group 1) by a linearizable
     * read, because this node might not know yet that the keyspace was deleted and recreated under
     * the same name.
     */
    void serve(SplitCall<KeyspaceResponse> call) {
        var any = DescribeKeyspaceRequest.newBuilder().setName(Keyspaces.DEFAULT_NAME).build();
        call.askAsNode(GroupId.FIRST, KeyspacesGrpc.getDescribeMethod(), any, _ -> relay(call));
    }

    private void relay(SplitCall<KeyspaceResponse> call) {
        Optional<KeyspaceLocation> location = location();
        long first = location.map(KeyspaceLocation::firstRevision).orElse(0L);
        call.relay(
                location.map(KeyspaceLocation::group).orElse(GroupId.FIRST),
                KeyspacesGrpc.getDescribeMethod(),
                request,
                found -> {
                    KeyspaceResponse.Builder response = found.toBuilder();
                    if (found.getHeader().getRevision() == first)
                        response.getHeaderBuilder().clearRevision();
                    call.send(response.build());
                });
    }
}
