/**
 * The administrative services: keyspaces, members, groups, placement, sites, snapshots, history,
 * bulk loading and diagnostics. This package must not know the listeners, or the other APIs.
 *
 * <p>Start reading at {@link io.quorate.api.admin.AdminServices}.
 */
package io.quorate.api.admin;
