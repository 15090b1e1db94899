package io.quorate.client;

import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.client.internal.call.LoopTask;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Routes a transaction across keyspaces to its coordinator, the lowest-numbered of their groups. If
 * a cached route turns out to be stale, it looks all routes up once more. Runs on the client's
 * event loop.
 */
final class MultiTxnCall extends CallerTask implements Completion<MultiTxnResult> {

    /** Makes the call within one group. */
    interface Maker {
        LoopTask make(RequestOptions inGroup, Completion<MultiTxnResult> ending);
    }

    private final RequestOptions options;
    private final List<String> keyspaces;
    private final Maker maker;
    private final Completion<? super MultiTxnResult> caller;
    private final long deadlineNanos;
    private final Map<String, Integer> groups = new HashMap<>();
    private Runnable cancelStep = () -> {};
    private boolean mayRepeat = true;

    MultiTxnCall(
            ClientContext core,
            RequestOptions options,
            MultiTxn txn,
            Maker maker,
            Completion<? super MultiTxnResult> caller) {
        super(core);
        this.options = options;
        this.keyspaces = txn.parts().stream().map(MultiTxn.Part::keyspace).toList();
        this.maker = maker;
        this.caller = caller;
        this.deadlineNanos = System.nanoTime() + options.timeoutNanos();
    }

    @Override
    public void run() {
        if (core.isClosed()) {
            caller.failed(KvException.of(Call.CLIENT_IS_CLOSED));
            return;
        }
        for (String keyspace : keyspaces) {
            if (groups.containsKey(keyspace)) continue;
            Optional<Integer> known =
                    keyspace.equals("default")
                            ? Optional.of(Groups.FIRST)
                            : core.routes().known(keyspace);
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
        SharedLookup<Integer>.Waiter waiter =
                core.routes().of(keyspace).new Waiter(deadlineNanos, found, caller::failed);
        cancelStep = waiter::cancel;
        waiter.begin();
    }

    /**
     * Sends the transaction to its coordinator. If a part is in a quorum keyspace, which is not
     * allowed, it goes to group 1, whose error names that part.
     */
    private void send() {
        boolean hasRing =
                groups.values().stream().anyMatch(group -> core.routes().group(group).isRing());
        int coordinator = hasRing ? Groups.FIRST : Collections.min(groups.values());
        long leftNanos =
                Math.max(RequestOptions.TIMEOUT_MIN.toNanos(), deadlineNanos - System.nanoTime());
        try {
            LoopTask call =
                    maker.make(
                            options.withGroup(coordinator).withTimeout(Duration.ofNanos(leftNanos)),
                            this);
            cancelStep = call::cancelFromOutside;
            call.run();
        } catch (KvException notSent) {
            caller.failed(notSent);
        }
    }

    @Override
    public void succeeded(MultiTxnResult result) {
        caller.succeeded(result);
    }

    @Override
    public void failed(KvException why) {
        boolean mayBeOld =
                why.reason() == Reason.KEYSPACE_NOT_FOUND || why.reason() == Reason.UNSUPPORTED;
        if (mayBeOld) keyspaces.forEach(keyspace -> core.routes().of(keyspace).invalidate());
        if (!mayBeOld || !mayRepeat || why.outcome() != Outcome.NOT_DONE) {
            caller.failed(why);
            return;
        }
        mayRepeat = false;
        groups.clear();
        run();
    }

    @Override
    void cancel() {
        mayRepeat = false;
        cancelStep.run();
    }
}
