/**
 * Standby sites: their lag, the standby timeout, the switchover, the promotion, and the relays
 * between sites. This package knows a node only through {@link
 * io.quorate.replica.standby.StandbyHost}. Read {@link io.quorate.replica.standby.StandbyDriver}
 * first.
 */
package io.quorate.replica.standby;
