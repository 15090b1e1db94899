/**
 * The administrative services: keyspaces, members, groups, placement, sites, snapshots, compaction
 * of old revisions, bulk loading and diagnostics. This package must not depend on the network
 * listeners or on the other APIs.
 *
 * <p>Start reading at {@link io.quorate.api.admin.AdminServices}.
 */
package io.quorate.api.admin;
