package io.quorate.client.internal.call;

import io.grpc.Metadata;
import io.quorate.client.core.CallKind;
import io.quorate.client.core.Routing;
import io.quorate.v1.ErrorDetail;
import io.quorate.wire.Address;
import io.quorate.wire.ClusterHeader;
import io.quorate.wire.EpochHeader;
import io.quorate.wire.GroupHeader;
import io.quorate.wire.RedirectHeader;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The leader, streams and registrations that calls to one group share. Owned by the event loop. */
public final class GroupHandle {

    /** The most streams of batched calls that the client opens to one group, per kind of call. */
    private static final int PIPES_MAX = 8;

    /**
     * The most registrations for exactly-once writes that one client holds with a group. At this
     * limit, the client reuses its registrations, because the group's table of registrations is
     * limited and shared by all clients.
     */
    private static final int REGISTRATIONS_MAX = 16;

    /** A call that waits until another call has found the leader. */
    public interface LeaderWaiter {

        void leaderFound();
    }

    public final ClientContext core;
    public final int number;
    public final Routing routing;
    public final RingBatches ringBatches;
    public final Set<LeaderWaiter> waiting = new LinkedHashSet<>();
    private final Map<CallKind, List<BatchStream>> pipes = new EnumMap<>(CallKind.class);

    /**
     * This client's registrations with the group for exactly-once writes. Pending ones are
     * included, so that many simultaneous calls cannot exceed the limit on registrations.
     */
    private final ArrayDeque<SharedLookup<Registration>> registrations = new ArrayDeque<>();

    private boolean isRing;
    private boolean hasEnded;

    /**
     * The cached headers that ask a follower to redirect the client instead of forwarding the call.
     * They are encoded for the cluster {@link #directClusterId}, and each call gets a copy.
     */
    private Metadata direct;

    private long directClusterId;

    GroupHandle(ClientContext core, int number, Routing routing) {
        this.core = core;
        this.number = number;
        this.routing = routing;
        this.ringBatches = new RingBatches(core);
        this.direct = encodeDirect(0);
    }

    /**
     * Whether this group is a quorum keyspace. A quorum keyspace has no leader, so the client sends
     * calls to the member that answered the client's last write.
     */
    public boolean isRing() {
        return isRing;
    }

    void markAsRing() {
        isRing = true;
        routing.markAsRing();
    }

    /** Whether the keyspace was deleted. Its streams are left to close themselves when idle. */
    public boolean hasEnded() {
        return hasEnded;
    }

    void markAsEnded() {
        hasEnded = true;
    }

    /**
     * Returns a registration: a client id under which the group deduplicates writes. Creates a new
     * registration until the maximum number is reached, and then reuses them round-robin. A new
     * registration contacts the group only when it is first used.
     */
    public SharedLookup<Registration> takeRegistration() {
        registrations.removeIf(Registration::hasExpired);
        SharedLookup<Registration> next =
                registrations.size() < REGISTRATIONS_MAX
                        ? Registration.lookup(this)
                        : registrations.remove();
        registrations.add(next);
        return next;
    }

    /** The headers of a call that any member serves. */
    public Metadata headers(long clusterId) {
        return withEpoch(groupHeaders(clusterId));
    }

    /**
     * The headers of a call for the leader. They ask a non-leader to redirect the client, or to
     * forward the call if the client cannot reach the leader.
     */
    Metadata leadersHeaders(long nowNanos) {
        long clusterId = routing.clusterId();
        return withEpoch(
                routing.isHandedOn(nowNanos)
                        ? forwardedHeaders(clusterId)
                        : directHeaders(clusterId));
    }

    /**
     * Headers that name even group 1. Otherwise a member would route the call by its keyspace, and
     * the client would not learn the keyspace's group or its partitions.
     */
    private Metadata forwardedHeaders(long clusterId) {
        Metadata headers = groupHeaders(clusterId);
        GroupHeader.pin(headers, number);
        return headers;
    }

    /** The headers that name the group of a call, and its cluster once that is known. */
    private Metadata groupHeaders(long clusterId) {
        var headers = new Metadata();
        if (clusterId != 0) headers.put(ClusterHeader.KEY, ClusterHeader.text(clusterId));
        GroupHeader.addTo(headers, number);
        return headers;
    }

    /** Headers that ask a follower to redirect the call to the leader, instead of forwarding it. */
    private Metadata directHeaders(long clusterId) {
        if (clusterId != directClusterId) {
            directClusterId = clusterId;
            direct = encodeDirect(clusterId);
        }
        var copy = new Metadata();
        copy.merge(direct);
        return copy;
    }

    private Metadata encodeDirect(long clusterId) {
        Metadata headers = groupHeaders(clusterId);
        RedirectHeader.addTo(headers);
        return headers;
    }

    private Metadata withEpoch(Metadata ofCall) {
        EpochHeader.addTo(ofCall, routing.epoch());
        return ofCall;
    }

    /**
     * The stream shared by all calls of this kind. Each kind has its own, so that writes and reads
     * do not wait for each other. If a stream is stuck, new calls use another one, up to a maximum
     * number of streams.
     */
    BatchStream pipe(CallKind kind) {
        List<BatchStream> ofKind = pipes.computeIfAbsent(kind, itsKind -> new ArrayList<>());
        for (BatchStream pipe : ofKind) {
            if (!pipe.isStuck()) return pipe;
        }
        if (ofKind.size() == PIPES_MAX) return ofKind.get(0);
        var added = new BatchStream(this, kind);
        ofKind.add(added);
        return added;
    }

    void wakeWaiting() {
        for (LeaderWaiter each : List.copyOf(waiting)) each.leaderFound();
    }

    void close() {
        pipes.values().forEach(ofKind -> ofKind.forEach(BatchStream::close));
    }

    /** Notes where to read, if a refusal comes from a member without a replica of this group. */
    void learnNearestReplica(ErrorDetail refusal) {
        if (Address.isValid(refusal.getNearestReplica()))
            routing.learnNearestReplica(refusal.getNearestReplica());
    }
}
