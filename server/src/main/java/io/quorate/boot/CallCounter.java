package io.quorate.boot;

import io.quorate.adapter.metrics.CountedEvent;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.call.CallListener;

import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalLong;

/** Records client calls, sign-ins and refusals in the metrics. */
final class CallCounter implements CallListener {

    private enum SignIn {
        OK,
        WRONG,
        THROTTLED,
        FAILED
    }

    private final NodeMetrics metrics;
    private final Map<Refusal, Runnable> refusals = new EnumMap<>(Refusal.class);
    private final Map<SignIn, Runnable> signIns = new EnumMap<>(SignIn.class);

    CallCounter(NodeMetrics metrics) {
        this.metrics = metrics;
        for (Refusal reason : Refusal.values()) refusals.put(reason, metrics.refusals(reason));
        for (SignIn outcome : SignIn.values()) signIns.put(outcome, metrics.signIns(outcome));
    }

    @Override
    public void handled(String service, String method, Shape shape, String code, long nanos) {
        switch (shape) {
            case UNARY -> metrics.calls().handled(service, method, code, nanos);
            case STREAM -> metrics.calls().handled(service, method, code);
        }
        if (method.equals("SignIn")) signIns.get(signIn(code)).run();
        else Refusal.ofCode(code).ifPresent(this::refused);
    }

    @Override
    public void handledFor(String keyspace, Shape shape, boolean isOk, long nanos) {
        metrics.keyspaces()
                .handled(
                        keyspace,
                        isOk,
                        shape == Shape.UNARY ? OptionalLong.of(nanos) : OptionalLong.empty());
    }

    @Override
    public void delayedFor(String keyspace) {
        metrics.keyspaces().delayed(keyspace);
    }

    private static SignIn signIn(String code) {
        return switch (code) {
            case "OK" -> SignIn.OK;
            case "UNAUTHENTICATED" -> SignIn.WRONG;
            case "RESOURCE_EXHAUSTED" -> SignIn.THROTTLED;
            default -> SignIn.FAILED;
        };
    }

    @Override
    public void pipelined(Kind kind, int operations, long nanos) {
        switch (kind) {
            case READ -> metrics.calls().pipelinedReads(operations, nanos);
            case WRITE -> metrics.calls().pipelinedWrites(operations, nanos);
        }
    }

    @Override
    public void commandRejected(String reason) {
        metrics.calls().commandRejected(reason);
    }

    @Override
    public void anonymousRequest() {
        metrics.count(CountedEvent.ANONYMOUS_CALL);
    }

    @Override
    public void refused(Refusal reason) {
        refusals.get(reason).run();
    }
}
