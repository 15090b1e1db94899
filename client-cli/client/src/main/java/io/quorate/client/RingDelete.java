package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.internal.call.CallerTask;
import io.quorate.client.internal.call.KvMethod;
import io.quorate.client.internal.route.GroupLeg;
import io.quorate.v1.DeleteRequest;

/**
 * A delete in a quorum keyspace. If the caller gave no causal context, it fetches the key's context
 * first, and then deletes with it. A delete without a context could be delayed, and then remove
 * values that were written after its caller gave up. Runs on the client's event loop.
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
     * Corrects the count of deleted keys. A delete may wrongly report 0 if it ran on a replica that
     * did not have the value yet. So if the client has just read the key to get its causal context,
     * and has found the key, the count from that read is used instead.
     */
    private DeleteResult counted(DeleteResult result) {
        return found == 0 ? result : new DeleteResult(result.header(), found);
    }

    @Override
    public void failed(KvException why) {
        caller.failed(why);
    }
}
