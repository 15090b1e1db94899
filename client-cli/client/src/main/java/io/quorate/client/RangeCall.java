package io.quorate.client;

import com.google.protobuf.ByteString;

import io.grpc.ClientCall;
import io.quorate.client.core.CallKind;
import io.quorate.client.core.Failure;
import io.quorate.client.core.Input;
import io.quorate.client.core.Sent;
import io.quorate.client.internal.call.Call;
import io.quorate.client.internal.route.CallInGroup;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;

import java.util.Optional;

/**
 * A call whose response comes in pages. It asks for a page when the caller has taken the previous
 * one. If the stream ends early, a new one continues at the same revision, also at another member.
 */
final class RangeCall extends Call<RangeRequest, RangeResponse> {

    private static final Input CUT_SHORT = new Input.Broken(Sent.MAYBE, "the last page is missing");
    private static final Input PART_ARRIVED = new Input.PartArrived();
    private static final Input PAGE_ARRIVED = new Input.PageArrived();

    /** Takes the pages, on the event loop. */
    interface Sink {

        /** Called when the range starts or restarts. Discard all pages received so far. */
        default void begun() {}

        /** Receives the revisions of a range across partitions, before each page. */
        default void revisions(ByteString token) {}

        /**
         * Receives a page. Returns true if the page was passed on to the application; the range
         * read can then no longer start over.
         */
        boolean page(RangePage page);

        /** The last page has come. */
        void ended();

        /** The read has failed, so the pages so far are not the whole range. */
        void failed(KvException why);
    }

    private final CallInGroup leg;
    private final Sink sink;
    private final RangeProgress progress;
    private ClientCall<RangeRequest, RangeResponse> attempt;
    private RangePage newest;
    private boolean isAbandoned;
    private boolean isPageWanted = true;
    private Optional<Failure> discontinuity = Optional.empty();

    RangeCall(CallInGroup leg, RangeRequest request, CallKind kind, Sink sink) {
        super(leg.group(), KvGrpc.getRangeMethod(), request, leg.machine(kind));
        this.leg = leg;
        this.sink = sink;
        this.progress = new RangeProgress(request);
    }

    @Override
    protected RangeRequest request() {
        return progress.nextRequest();
    }

    @Override
    protected boolean wantsResponse() {
        return isPageWanted;
    }

    @Override
    protected void begun(ClientCall<RangeRequest, RangeResponse> newAttempt) {
        attempt = newAttempt;
        newest = null;
        isAbandoned = false;
        if (!progress.hasBegun()) sink.begun();
    }

    @Override
    protected void abandon() {
        isAbandoned = true;
        super.abandon();
    }

    @Override
    public void onMessage(RangeResponse message) {
        if (isAbandoned) return;
        RangePage page = Wire.page(message);
        discontinuity = progress.whyNotContinuedBy(page);
        if (discontinuity.isPresent()) {
            cancel();
            return;
        }
        newest = page;
        progress.arrived(message.getHeader().getRevisions());
        sink.revisions(message.getHeader().getRevisions());
        Optional<RangePage> unseen = progress.unseen(newest);
        isPageWanted = false;
        boolean isWithCaller = unseen.isPresent() && sink.page(unseen.get());
        if (isWithCaller) progress.delivered(unseen.get());
        else isPageWanted = true;
        step(System.nanoTime(), isWithCaller ? PAGE_ARRIVED : PART_ARRIVED);
        if (!isWithCaller) attempt.request(1);
    }

    /** Requests the next page, after the caller has taken the previous one. */
    void wantPage(long timeoutNanos) {
        if (core.isClosed()) return; // which ends the range, and the event loop
        long now = System.nanoTime();
        isPageWanted = true;
        ClientCall<RangeRequest, RangeResponse> current = attempt;
        step(now, new Input.PageWanted(now + timeoutNanos));
        // A new attempt has asked for its first page already.
        if (attempt != null && attempt.equals(current)) attempt.request(1);
    }

    @Override
    protected boolean isAnswered() {
        return newest != null && newest.last();
    }

    @Override
    protected Input ended() {
        if (newest == null || !newest.last()) return CUT_SHORT;
        core.routing.met(newest.header().clusterId(), newest.header().epoch());
        return new Input.Answered(newest.header().node());
    }

    @Override
    protected void succeeded() {
        sink.ended();
    }

    @Override
    protected void failed(Failure why) {
        if (newest != null || progress.hasBegun() || !leg.reroutes(why))
            sink.failed(KvException.of(discontinuity.orElse(why)));
    }
}
