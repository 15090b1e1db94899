package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.internal.call.CallerTask;
import io.quorate.client.internal.call.KvMethod;
import io.quorate.client.internal.route.GroupLeg;
import io.quorate.v1.DeleteRequest;

/**
 * A delete in a quorum keyspace. Without a causal context, it fetches one first and then deletes
 * with it. Otherwise a delayed delete could remove values written after its caller gave up. Runs on
 * the client's event loop.
 */
final class RingDelete extends CallerTask implements Completion<DeleteResult> {

    private final GroupLeg leg;
    private final DeleteRequest request;
    private final RequestOptions options;
    private final Completion<? super DeleteResult> caller;
    private long found;

    RingDelete(
            GroupLeg leg,
            DeleteRequest request,
            RequestOptions options,
            Completion<? super DeleteResult> caller) {
        super(leg.group().core);
        this.leg = leg;
        this.request = request;
        this.options = options;
        this.caller = caller;
    }

    @Override
    public void run() {
        send(options.askingForContext());
    }

    private void send(RequestOptions with) {
        var decoder = new ResponseDecoder<>(Wire::delete, this);
        inCallerContext(
                () ->
                        start(
                                new RingCall<>(
                                        leg,
                                        CallKind.WRITE,
                                        KvMethod.DELETE,
                                        request,
                                        with,
                                        decoder)));
    }

    @Override
    public void succeeded(DeleteResult result) {
        Header header = result.header();
        if (header.quorum().filter(receipt -> receipt.writes().isEmpty()).isEmpty()) {
            caller.succeeded(counted(result));
            return;
        }
        found = result.count();
        send(options.replacing(header.context()));
        if (isCancelled) cancel();
    }

    /**
     * Reports the count found by the read that preceded the delete, unless it is 0: the replica
     * that took the delete may not have had the value yet.
     */
    private DeleteResult counted(DeleteResult result) {
        return found == 0 ? result : new DeleteResult(result.header(), found);
    }

    @Override
    public void failed(KvException why) {
        caller.failed(why);
    }
}
