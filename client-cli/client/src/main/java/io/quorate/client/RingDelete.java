package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.internal.call.LoopTask;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.RequestContext;

import java.util.function.Function;

/**
 * A delete in a quorum keyspace. Without a causal context, it fetches one first and then deletes
 * with it. Otherwise a delayed delete could remove values written after its caller gave up. Runs on
 * the client's event loop.
 */
final class RingDelete extends CallerTask implements Completion<DeleteResult> {

    private final Function<RequestOptions, LoopTask> calls;
    private final RequestOptions options;
    private final Completion<? super DeleteResult> caller;
    private LoopTask call;
    private boolean isCancelled;
    private long found;

    RingDelete(
            GroupLeg leg,
            CallKind kind,
            KvMethod<DeleteRequest, DeleteResponse, DeleteResult> verb,
            RequestOptions options,
            Function<RequestContext, DeleteRequest> requests,
            Completion<? super DeleteResult> caller) {
        super(leg.group().core());
        this.calls = with -> RingCall.of(leg, kind, verb, with, requests, this);
        this.options = options;
        this.caller = caller;
        this.call = calls.apply(options.askingForContext());
    }

    @Override
    public void run() {
        call.run();
    }

    @Override
    void cancel() {
        isCancelled = true;
        call.cancelFromOutside();
    }

    @Override
    public void succeeded(DeleteResult result) {
        Header header = result.header();
        if (header.quorum().filter(receipt -> receipt.writes().isEmpty()).isEmpty()) {
            caller.succeeded(counted(result));
            return;
        }
        found = result.count();
        inCallerContext(() -> call = calls.apply(options.replacing(header.context())));
        call.begin();
        if (isCancelled) call.cancelFromOutside();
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
