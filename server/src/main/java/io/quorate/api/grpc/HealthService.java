package io.quorate.api.grpc;

import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;

/** What {@code grpc.health.v1} reports of this node. Any thread may use it. */
public final class HealthService {

    private final HealthStatusManager health = new HealthStatusManager();
    private volatile boolean hasLeader;
    private volatile boolean isFenced;

    HealthService() {
        updateHealth();
    }

    ServerServiceDefinition bind() {
        return health.getHealthService().bindService();
    }

    /** Reports the node as not serving from now on. */
    void stop() {
        health.enterTerminalState();
    }

    /** Sets whether this node knows a leader. Without one, the node reports {@code NOT_SERVING}. */
    public void setHasLeader(boolean hasLeader) {
        this.hasLeader = hasLeader;
        updateHealth();
    }

    /**
     * Sets whether this node is fenced. A node is fenced when a standby site has been, or may be,
     * promoted to replace this node's site. A fenced node serves only eventually consistent reads,
     * so it reports itself unhealthy even if it has a leader.
     */
    public void setFenced(boolean isFenced) {
        this.isFenced = isFenced;
        updateHealth();
    }

    private void updateHealth() {
        health.setStatus(
                HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
                hasLeader && !isFenced ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    }
}
