package io.quorate.api.admin;

import io.quorate.call.GrpcErrors;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.state.KeyValueMachine;

/** Refuses a feature while some members are too old for it, as in a rolling upgrade. */
record VersionChecks(KeyValueMachine state, KeyValueMachine firstState) {

    /**
     * Throws a gRPC error unless the cluster version supports placement: keeping a group's replicas
     * on selected members only.
     */
    void requirePlacement() {
        require("placement", ClusterVersion.WITH_PLACEMENT);
    }

    /**
     * Throws a gRPC error unless all members support these features of quorum keyspaces: TTLs,
     * counters, sets, limits, and changing a keyspace's settings ({@link
     * ClusterVersion#WITH_RING_TYPES}).
     */
    void requireRingTypes(String feature) {
        require(feature, ClusterVersion.WITH_RING_TYPES);
    }

    /**
     * Throws a gRPC error unless all members support tenants ({@link ClusterVersion#WITH_TENANTS}).
     * The check passes if either this consensus group or the metadata group (group 1) has recorded
     * that cluster version. Checking this group alone is not enough, because a new group learns the
     * version only shortly after its first election.
     */
    void requireTenants(String feature) {
        if (firstState.clusterVersion() < ClusterVersion.WITH_TENANTS)
            require(feature, ClusterVersion.WITH_TENANTS);
    }

    /**
     * Throws a gRPC error unless the cluster version stored in this group is at least {@code
     * version}.
     */
    void require(String feature, int version) {
        if (state.clusterVersion() < version)
            throw GrpcErrors.unsupported(ClusterVersion.neededFor(feature, version) + "; not done");
    }
}
