package io.quorate.api.admin;

import io.quorate.core.engine.GroupId;
import io.quorate.replica.node.DataDirStatus;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The facts about this node that only its wiring knows, for {@code kvctl doctor}.
 *
 * @param withoutDescriptors the groups that stay closed for lack of file descriptors
 * @param certificateExpiry when the first of its certificates expires; empty without TLS
 * @param refusesCertificates whether the certificate files on the disk are invalid
 */
public record NodeCondition(
        DataDirStatus dataDir,
        List<GroupId> withoutDescriptors,
        boolean keepsAllHistory,
        boolean neverScrubs,
        Optional<Instant> certificateExpiry,
        boolean refusesCertificates) {}
