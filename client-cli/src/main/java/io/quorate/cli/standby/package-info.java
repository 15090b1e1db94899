/**
 * {@code kvctl standby}: the sites of a cluster, the switchover, and the promotion of a standby
 * site.
 */
package io.quorate.cli.standby;
