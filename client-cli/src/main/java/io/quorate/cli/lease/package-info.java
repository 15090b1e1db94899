/**
 * {@code kvctl lease}: grants, renews, lists and revokes leases. This package must not depend on
 * other command packages. Start reading at {@code LeaseCommand}.
 */
package io.quorate.cli.lease;
