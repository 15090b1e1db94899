package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.CallMachine;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.StatusRequest;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Asks where the members are while the client is in use. So it finds members that have moved, even
 * if none of them leads, and even if none stays at a configured address. An unused client asks
 * nothing. Owned by the event loop.
 */
final class MemberSearch implements Completion<MemberStatus> {

    /** How often to ask while a member does not answer. An answer may take as long. */
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How many intervals to wait while all members answer. */
    private static final int CALM_INTERVALS = 10;

    private final Core core;
    private boolean isUsed;
    private boolean isRunning;
    private int intervals;

    MemberSearch(Core core) {
        this.core = core;
    }

    /** A call begins. */
    void used() {
        isUsed = true;
        if (isRunning) return;
        isRunning = true;
        core.afterwards(INTERVAL_NANOS, this::intervalPassed);
    }

    private void intervalPassed() {
        if (core.isClosed() || (!isUsed && !core.hasCalls())) {
            isRunning = false;
            return;
        }
        intervals++;
        boolean isDue = core.routing().missesMember() || (isUsed && intervals >= CALM_INTERVALS);
        if (isDue) ask();
        isUsed = false;
        core.afterwards(INTERVAL_NANOS, this::intervalPassed);
    }

    private void ask() {
        intervals = 0;
        long deadline = System.nanoTime() + INTERVAL_NANOS;
        var machine = new CallMachine(core.routing(), CallKind.LINEARIZABLE_READ, deadline);
        new UnaryCall<>(
                        core.routes().first(),
                        ClusterGrpc.getStatusMethod(),
                        StatusRequest.getDefaultInstance(),
                        machine,
                        status -> Wire.status("", status),
                        this)
                .asUpkeep()
                .begin();
    }

    @Override
    public void succeeded(MemberStatus status) {
        if (status.header().clusterId() != core.routing().clusterId()) return;
        Map<String, String> addresses = new LinkedHashMap<>();
        for (MemberStatus.Peer member : status.members()) {
            if (member.clientAddress().isEmpty()) continue;
            addresses.put(member.id(), member.clientAddress());
        }
        core.routing().learnMembers(addresses);
    }

    /** The next interval brings the next attempt. */
    @Override
    public void failed(KvException why) {}
}
