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
 * Describes a keyspace that began above revision 0 to a Java client before 0.5.0. Its kvctl takes
 * any revision for a history, and then refuses to import with revisions. So until the first write
 * the response has revision 0, as it had from 0.4.0.
 *
 * <p>Only a request to group 1 without a context is served so. A lookup of a route has a context,
 * and a cache, which takes a lower revision for lost writes, asks the keyspace's own group.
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

    /** Reads in group 1 first, because this node may not know yet that the name is used again. */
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
