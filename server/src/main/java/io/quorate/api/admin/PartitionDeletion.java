package io.quorate.api.admin;

import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.quorate.api.group.GroupContext;
import io.quorate.call.ApiError;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.core.placement.PlacementChange;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.transport.Responses;
import io.quorate.v1.KeyspaceResponse;

import java.util.concurrent.TimeUnit;

/**
 * Deletes a partitioned keyspace. The intent to delete is first committed to the log of group 1
 * (the metadata group). After that, the cluster finishes the deletion even if the caller
 * disconnects. Runs on the event loop of group 1's leader.
 */
record PartitionDeletion(GroupContext first, KeyspaceCatalog catalog, EventLoop loop) {

    private static final long CHECK_MILLIS = 25;

    /**
     * How long the call waits for the deletion to finish, even if it has no deadline. A partition
     * without a majority could otherwise block the call forever.
     */
    private static final long WAIT_SECONDS_MAX = 60;

    /**
     * Deletes the keyspace. Responds only after all its partitions are deleted, so that no write to
     * the keyspace can succeed after the response.
     */
    void delete(String name, int keyspace, StreamObserver<KeyspaceResponse> responses) {
        var response = KeyspaceResponse.newBuilder();
        response.getKeyspaceBuilder().setName(name).setId(keyspace);
        catalog.keyspaces(id -> id == keyspace).forEach(response::setKeyspace);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);
        var callback =
                new WriteCallback() {
                    @Override
                    public void done(Outcome outcome, ReplicaPosition position) {
                        awaitEnd(
                                name,
                                keyspace,
                                deadline,
                                responses,
                                response.setHeader(first.headers().ofChange(position)).build());
                    }

                    @Override
                    public void failed(Failure failure) {
                        Responses.fail(responses, first.failures().of(failure));
                    }
                };
        var intention = new Command.ChangePlacement(new PlacementChange.DeletePartitions(keyspace));
        first.mailbox().post(new ReplicaInput.Write(CommandCodec.encode(intention), callback));
    }

    private void awaitEnd(
            String name,
            int keyspace,
            long deadline,
            StreamObserver<KeyspaceResponse> responses,
            KeyspaceResponse response) {
        if (catalog.partitioned(name)
                .filter(location -> location.keyspace().id() == keyspace)
                .isEmpty()) {
            Responses.send(responses, response);
        } else if (System.nanoTime() - deadline >= 0) {
            Responses.fail(
                    responses,
                    ApiError.OUTCOME_UNKNOWN.exception(
                            "the deletion has begun, and ends when each partition"
                                    + " has a leader: see 'kvctl placement'"));
        } else if (!Responses.isCancelled(responses)) {
            var _ =
                    loop.schedule(
                            () -> awaitEnd(name, keyspace, deadline, responses, response),
                            CHECK_MILLIS,
                            TimeUnit.MILLISECONDS);
        }
    }
}
