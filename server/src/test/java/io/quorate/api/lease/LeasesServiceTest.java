package io.quorate.api.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.api.group.ServiceFixture;
import io.quorate.call.memory.CallMemory;
import io.quorate.call.memory.CallMeter;
import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.transport.FakeCall;
import io.quorate.v1.KeepLeaseRequest;
import io.quorate.v1.LeaseResponse;
import io.quorate.v1.RevokeLeaseRequest;
import io.quorate.v1.RevokeLeaseResponse;

import org.junit.jupiter.api.Test;

import java.util.List;

/** A client that renews leases on a stream. */
final class LeasesServiceTest {

    private final ServiceFixture served = new ServiceFixture();
    private final LeasesService service = new LeasesService(served.context, served.state);
    private final FakeCall<LeaseResponse> call = new FakeCall<>();
    private final StreamObserver<KeepLeaseRequest> requests = service.keepAlive(call);

    LeasesServiceTest() {
        for (long lease : List.of(1L, 2L)) served.apply(new Command.GrantLease(lease, 1L << 40));
    }

    private void keep(long lease) {
        requests.onNext(KeepLeaseRequest.newBuilder().setLease(lease).build());
    }

    private List<Long> kept() {
        return call.responses.stream().map(LeaseResponse::getLease).toList();
    }

    @Test
    void oneRequestIsTakenAtATimeAndAnotherAfterItsResponse() {
        assertEquals(1, call.requested);
        keep(1);
        assertEquals(1, call.requested);
        served.settle();
        assertEquals(2, call.requested);
        keep(2);
        served.settle();
        assertEquals(List.of(1L, 2L), kept());
        assertEquals(3, call.requested);
    }

    @Test
    void aClientThatDoesNotReadIsServedNoFurtherUntilItDoes() {
        call.stopReading();
        keep(1);
        served.settle();
        assertEquals(List.of(), kept());
        assertEquals(1, call.requested);
        call.resumeReading();
        call.resumeReading();
        served.settle();
        assertEquals(List.of(1L), kept());
        assertEquals(2, call.requested);
    }

    @Test
    void aStreamEndsAfterTheResponseToItsLastRequest() {
        keep(1);
        requests.onCompleted();
        assertFalse(call.isCompleted);
        served.settle();
        assertEquals(List.of(1L), kept());
        assertTrue(call.isCompleted);
    }

    @Test
    void aStreamWithoutARequestUnderWayEndsAtOnce() {
        keep(1);
        served.settle();
        requests.onCompleted();
        assertTrue(call.isCompleted);
    }

    @Test
    void aLeaseThatIsGoneEndsTheStreamWithTheReason() {
        keep(3);
        requests.onCompleted();
        served.settle();
        assertEquals(Status.Code.NOT_FOUND, call.failure.orElseThrow().getCode());
        assertEquals(1, call.requested);
    }

    @Test
    void aStreamThatTakesTooMuchMemoryIsRefusedAfterItsPendingResponse() {
        var memory = CallMemory.of(0, 0);
        var metered =
                CallMeter.factory(memory, Runnable::run).newServerStreamTracer("", new Metadata());
        var refused = new FakeCall<LeaseResponse>();
        var request = KeepLeaseRequest.newBuilder().setLease(1).build();
        metered.filterContext(Context.ROOT).run(() -> service.keepAlive(refused).onNext(request));
        metered.inboundWireSize(1 << 20);
        served.settle();
        assertEquals(1, refused.responses.size());
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, refused.failure.orElseThrow().getCode());
    }

    @Test
    void aRevocationNamesTheRevisionThatItMade() {
        var put =
                new Command.Put(
                        Keyspaces.DEFAULT, Bytes.utf8("k"), Bytes.EMPTY, 1, Previous.LEFT_OUT);
        long before = ((Outcome.Put) served.apply(put)).revision();
        served.turns.changesBehind = 100;
        var revoked = new FakeCall<RevokeLeaseResponse>();
        service.revoke(RevokeLeaseRequest.newBuilder().setLease(1).build(), revoked);
        served.settle();
        assertEquals(before + 1, revoked.responses.getFirst().getHeader().getRevision());
    }

    @Test
    void nothingIsSentToAClientThatHasLeft() {
        keep(1);
        call.cancel();
        served.settle();
        assertEquals(List.of(), kept());
        assertEquals(1, call.requested);
    }
}
