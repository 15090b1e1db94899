package io.quorate.call;

/** A listener for tests that do not look at the metrics of calls. */
public final class SilentCallListener implements CallListener {

    @Override
    public void handled(String service, String method, Shape shape, String code, long nanos) {}

    @Override
    public void pipelined(Kind kind, int operations, long nanos) {}

    @Override
    public void commandRejected(String reason) {}
}
