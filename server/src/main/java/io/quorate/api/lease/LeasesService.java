package io.quorate.api.lease;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.ReadLevel;
import io.quorate.api.group.WriteSubmitter;
import io.quorate.auth.Permit;
import io.quorate.call.AccessErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.call.memory.CallMeter;
import io.quorate.call.memory.MemoryLimiter;
import io.quorate.core.InvariantViolation;
import io.quorate.core.access.Access;
import io.quorate.core.access.Right;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.transport.Responses;
import io.quorate.v1.GrantLeaseRequest;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.LeaseResponse;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.ListLeasesRequest;
import io.quorate.v1.ListLeasesResponse;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.RevokeLeaseRequest;
import io.quorate.v1.RevokeLeaseResponse;
import io.quorate.v1.TimeToLiveRequest;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

public final class LeasesService implements LeasesGrpc.AsyncService {

    private final GroupContext group;
    private final KeyValueMachine state;
    private final WriteSubmitter writes;
    private final Set<KeepAliveStream> streams = new LinkedHashSet<>();

    public LeasesService(GroupContext group, KeyValueMachine state) {
        this.group = group;
        this.state = state;
        this.writes = group.writes();
    }

    @Override
    public void grant(GrantLeaseRequest request, StreamObserver<LeaseResponse> responses) {
        long ttlNanos = TimeUnit.MILLISECONDS.toNanos(request.getTtlMs());
        writes.serve(new Command.GrantLease(request.getLease(), ttlNanos), responses, this::leased);
    }

    @Override
    public void keepOnce(KeepLeaseRequest request, StreamObserver<LeaseResponse> responses) {
        writes.serve(new Command.KeepAliveLease(request.getLease()), responses, this::leased);
    }

    @Override
    public void timeToLive(TimeToLiveRequest request, StreamObserver<LeaseResponse> responses) {
        writes.serve(new Command.LeaseTimeToLive(request.getLease()), responses, this::leased);
    }

    @Override
    public void revoke(RevokeLeaseRequest request, StreamObserver<RevokeLeaseResponse> responses) {
        Access access = Permit.ofCall().revoking(state, request.getLease());
        if (access != Access.ALLOWED) throw AccessErrors.of(access);
        writes.serve(new Command.RevokeLease(request.getLease()), responses, this::revoked);
    }

    /**
     * Serves a stream of lease renewals, one at a time. A renewal is served only after the previous
     * response has left the send buffer. So this node buffers at most one response, and one waiting
     * request, for a client that has stopped reading.
     */
    @Override
    public StreamObserver<KeepLeaseRequest> keepAlive(StreamObserver<LeaseResponse> responses) {
        var call = (ServerCallStreamObserver<LeaseResponse>) responses;
        call.disableAutoRequest();
        call.setOnReadyThreshold(1);
        call.request(1);
        return new KeepAliveStream(call);
    }

    /**
     * Ends all lease keep-alive streams. Otherwise an idle stream would keep this consensus group's
     * state in memory after the group is deleted.
     */
    public void stop() {
        List.copyOf(streams).forEach(stream -> stream.refuse(new Failure.ShuttingDown()));
    }

    private final class KeepAliveStream implements StreamObserver<KeepLeaseRequest> {

        private final ServerCallStreamObserver<LeaseResponse> call;
        private final Permit permit = Permit.ofCall();
        private Optional<Command> waiting = Optional.empty();
        private boolean isInFlight;
        private boolean isLast;
        private Optional<Failure> refusal = Optional.empty();
        private boolean isEnded;

        KeepAliveStream(ServerCallStreamObserver<LeaseResponse> call) {
            this.call = call;
            call.setOnCancelHandler(this::ended);
            call.setOnReadyHandler(this::serve);
            CallMeter.ofCall().onOverload(() -> refuse(MemoryLimiter.TOO_MANY_REQUESTS));
            streams.add(this);
        }

        /** Fails the stream. If a renewal is already proposed, its response is sent first. */
        private void refuse(Failure why) {
            refusal = Optional.of(why);
            if (waiting.isPresent() || !isInFlight) end();
            waiting = Optional.empty();
        }

        @Override
        public void onNext(KeepLeaseRequest request) {
            if (refusal.isPresent()) return;
            isInFlight = true;
            waiting = Optional.of(new Command.KeepAliveLease(request.getLease()));
            serve();
        }

        private void serve() {
            if (waiting.isEmpty() || !call.isReady()) return;
            Command keep = waiting.get();
            waiting = Optional.empty();
            StreamObserver<LeaseResponse> renewal = responseObserver();
            Responses.checked(
                    renewal,
                    () -> writes.command(permit, keep, renewal, LeasesService.this::leased));
        }

        /** An observer that forwards one renewal's response, then asks for the next request. */
        private StreamObserver<LeaseResponse> responseObserver() {
            return new StreamObserver<>() {
                @Override
                public void onNext(LeaseResponse response) {
                    if (!isEnded) call.onNext(response);
                }

                @Override
                public void onError(Throwable failure) {
                    if (!isEnded) call.onError(failure);
                    ended();
                }

                @Override
                public void onCompleted() {
                    isInFlight = false;
                    if (isLast || refusal.isPresent()) end();
                    else if (!isEnded) call.request(1);
                }
            };
        }

        @Override
        public void onError(Throwable broken) {
            ended();
        }

        @Override
        public void onCompleted() {
            isLast = true;
            if (!isInFlight) end();
        }

        private void ended() {
            isEnded = true;
            streams.remove(this);
        }

        private void end() {
            if (isEnded) return;
            ended();
            if (refusal.isPresent()) call.onError(group.failures().of(refusal.get()));
            else call.onCompleted();
        }
    }

    @Override
    public void list(ListLeasesRequest request, StreamObserver<ListLeasesResponse> responses) {
        Permit permit = Permit.ofCall();
        ReadLevel level = ReadLevel.IS_LOCAL.get() ? ReadLevel.EVENTUAL : ReadLevel.LINEARIZABLE;
        var callback =
                ReadCallback.of(
                        (current, position) ->
                                list(
                                        permit,
                                        current,
                                        level.header(group.headers(), position),
                                        responses),
                        group.failures().failing(responses));
        group.mailbox().post(level.read(callback));
    }

    private void list(
            Permit permit,
            KeyValueMachine current,
            ResponseHeader header,
            StreamObserver<ListLeasesResponse> responses) {
        Access access = permit.authorize(current, user -> user.has(Right.LEASE));
        if (access != Access.ALLOWED) {
            Responses.fail(responses, AccessErrors.of(access));
            return;
        }
        if (current.loading().isPresent()) {
            Responses.fail(responses, KeyspaceErrors.loading());
            return;
        }
        var response = ListLeasesResponse.newBuilder().setHeader(header);
        Responses.send(
                responses, response.addAllLeases(current.leases(permit.owner(current))).build());
    }

    private LeaseResponse leased(Outcome outcome, ReplicaPosition position) {
        if (!(outcome instanceof Outcome.Leased leased)) throw unexpected(outcome);
        return LeaseResponse.newBuilder()
                .setHeader(group.headers().ofChange(position))
                .setLease(leased.lease())
                .setTtlMs(TimeUnit.NANOSECONDS.toMillis(leased.ttlNanos()))
                .setLeftMs(TimeUnit.NANOSECONDS.toMillis(leased.leftNanos()))
                .build();
    }

    private RevokeLeaseResponse revoked(Outcome outcome, ReplicaPosition position) {
        if (!(outcome instanceof Outcome.Deleted deleted)) throw unexpected(outcome);
        return RevokeLeaseResponse.newBuilder()
                .setHeader(group.headers().ofChange(position, deleted.revision()))
                .setDeleted(deleted.count())
                .build();
    }

    private static InvariantViolation unexpected(Outcome outcome) {
        return new InvariantViolation("a lease's command came out as " + outcome);
    }
}
