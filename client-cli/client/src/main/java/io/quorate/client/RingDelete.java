package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.internal.call.CallerTask;
import io.quorate.client.internal.call.KvMethod;
import io.quorate.client.internal.call.LoopTask;
import io.quorate.client.internal.route.CallInGroup;
import io.quorate.v1.DeleteRequest;

/**
 * A delete in a quorum keyspace. If the caller gave no causal context, the client first fetches the
 * key's context and sends it with the delete. Without a context, a delayed delete could remove
 * values that were written after its caller gave up. Runs on the client's event loop.
 */
final class RingDelete extends CallerTask implements Completion<DeleteResult> {

    private final CallInGroup leg;
    private final DeleteRequest request;
    private final RequestOptions options;
    private final Completion<? super DeleteResult> caller;
    private long found;

    RingDelete(
            CallInGroup leg,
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
        inCallerContext(() -> start(call(with)));
    }

    private LoopTask call(RequestOptions with) {
        var decoder = new ResponseDecoder<>(Wire::delete, this);
        return new RingCall<>(leg, CallKind.WRITE, KvMethod.DELETE, request, with, decoder);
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
     * Counts the key if it existed. The member reports only what the delete has removed there. That
     * is nothing if its replica lacked the value that the read found, or if the key has only values
     * that the context does not cover.
     */
    private DeleteResult counted(DeleteResult result) {
        boolean hasValues = result.header().quorum().filter(its -> its.values() > 0).isPresent();
        return found > 0 || hasValues ? new DeleteResult(result.header(), 1) : result;
    }

    @Override
    public void failed(KvException why) {
        caller.failed(why);
    }
}
