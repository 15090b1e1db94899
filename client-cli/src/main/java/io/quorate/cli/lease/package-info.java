/**
 * {@code kvctl lease}: grants, renews, lists and revokes leases. This package must not know other
 * commands. Start reading at {@code LeaseCommand}.
 */
package io.quorate.cli.lease;
