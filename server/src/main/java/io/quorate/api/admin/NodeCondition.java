package io.quorate.api.admin;

import io.quorate.call.RecentLoad;
import io.quorate.core.engine.GroupId;
import io.quorate.core.planner.DiskUsage;
import io.quorate.replica.node.DataDirStatus;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Facts about this node for {@code kvctl doctor} and the console. The node's startup code supplies
 * these facts, because the gRPC services have no direct access to them.
 *
 * @param withoutDescriptors the groups that the node cannot open for lack of file descriptors
 * @param certificateExpiry the earliest expiry of the node's certificates; empty without TLS
 * @param refusesCertificates whether the certificate files on the disk are invalid
 * @param problems this node's own problems, as phrases to print after the node's name
 */
public record NodeCondition(
        DataDirStatus dataDir,
        List<GroupId> withoutDescriptors,
        boolean keepsAllHistory,
        boolean neverScrubs,
        Optional<Instant> certificateExpiry,
        boolean refusesCertificates,
        List<String> problems,
        DiskUsage disk,
        RecentLoad load) {}
