/** {@code kvctl standby}: a cluster's sites, the switchover, and promoting a standby site. */
package io.quorate.cli.standby;
