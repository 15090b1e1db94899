package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.Failure;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.CallerTask;
import io.quorate.client.internal.call.Failures;
import io.quorate.client.internal.call.LoopTask;
import io.quorate.client.internal.call.ResponseHandler;
import io.quorate.client.internal.route.CallInGroup;
import io.quorate.client.internal.route.CallKeys;
import io.quorate.client.internal.route.RoutingMode;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.MultiTxnPart;
import io.quorate.v1.MultiTxnRequest;
import io.quorate.v1.MultiTxnResponse;
import io.quorate.v1.RequestContext;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Routes a transaction across keyspaces to its coordinator, the lowest-numbered of their groups. If
 * a cached route turns out to be stale, it looks all routes up once more. Runs on the client's
 * event loop.
 */
final class MultiTxnCall extends CallerTask implements Completion<MultiTxnResult> {

    private final CallFactory calls;
    private final MultiTxnRequest.Builder request;
    private final ResponseHandler<MultiTxnResponse> decoder;
    private final List<String> keyspaces;
    private final Completion<? super MultiTxnResult> caller;
    private final long deadlineNanos;
    private final Map<String, Integer> groups = new HashMap<>();
    private boolean mayRepeat = true;

    MultiTxnCall(CallFactory calls, MultiTxn txn, Completion<? super MultiTxnResult> caller) {
        super(calls.core());
        this.calls = calls;
        this.decoder = new ResponseDecoder<>(response -> new MultiTxnResult(txn, response), this);
        this.request = Requests.multiTxn(txn);
        this.keyspaces = txn.parts().stream().map(MultiTxn.Part::keyspace).toList();
        this.caller = caller;
        this.deadlineNanos = System.nanoTime() + calls.options().timeoutNanos();
    }

    @Override
    public void run() {
        if (core.isClosed()) {
            caller.failed(KvException.of(Failures.CLIENT_IS_CLOSED));
            return;
        }
        for (String keyspace : keyspaces) {
            if (groups.containsKey(keyspace)) continue;
            Optional<Integer> known =
                    keyspace.equals("default")
                            ? Optional.of(Groups.FIRST)
                            : core.routes.known(keyspace);
            if (known.isEmpty()) {
                lookUp(keyspace);
                return;
            }
            groups.put(keyspace, known.get());
        }
        inCallerContext(this::send);
    }

    private void lookUp(String keyspace) {
        Consumer<Integer> found =
                group -> {
                    groups.put(keyspace, group);
                    run();
                };
        Consumer<Failure> failed = why -> caller.failed(KvException.of(why));
        await(core.routes.of(keyspace), deadlineNanos, found, failed);
    }

    /**
     * Sends the transaction to its coordinator. A transaction with a part in a quorum keyspace is
     * invalid. It is sent to group 1, which rejects it with an error that names the part.
     */
    private void send() {
        boolean hasRing =
                groups.values().stream().anyMatch(group -> core.routes.group(group).isRing());
        int coordinator =
                hasRing
                        ? Groups.FIRST
                        : request.getPartsList().stream()
                                .mapToInt(this::lowestGroup)
                                .min()
                                .orElseThrow();
        long leftNanos = deadlineNanos - System.nanoTime();
        RequestOptions there = calls.options().withGroup(coordinator).withTimeoutNanos(leftNanos);
        CallFactory inGroup = calls.with(there, calls.registrations());
        Function<CallInGroup, LoopTask> maker = leg -> call(leg, there.context());
        try {
            start(
                    inGroup.routed(
                            RoutingMode.KNOWN,
                            CallKeys.ANY,
                            calls.registrations(),
                            maker,
                            decoder));
        } catch (KvException notSent) {
            caller.failed(notSent);
        }
    }

    private int lowestGroup(MultiTxnPart part) {
        int first = groups.get(part.getKeyspace());
        return first
                + core.routes
                        .partitioner(first)
                        .map(its -> Math.max(0, its.ofRequest(part.getTxn()).nextSetBit(0)))
                        .orElse(0);
    }

    private LoopTask call(CallInGroup leg, RequestContext context) {
        var method = KvGrpc.getMultiTxnMethod();
        if (leg.registration().isEmpty())
            return leg.call(CallKind.WRITE, method, request.setContext(context).build(), decoder);
        var numbered = leg.registration().get().next(context, decoder);
        request.setContext(numbered.context());
        return leg.call(CallKind.WRITE_ONCE, method, request.build(), numbered);
    }

    @Override
    public void succeeded(MultiTxnResult result) {
        caller.succeeded(result);
    }

    @Override
    public void failed(KvException why) {
        boolean mayBeOld =
                why.reason() == Reason.KEYSPACE_NOT_FOUND || why.reason() == Reason.UNSUPPORTED;
        if (mayBeOld) keyspaces.forEach(keyspace -> core.routes.of(keyspace).invalidate());
        if (!mayBeOld || !mayRepeat || isCancelled || why.outcome() != Outcome.NOT_DONE) {
            caller.failed(why);
            return;
        }
        mayRepeat = false;
        groups.clear();
        run();
    }
}
