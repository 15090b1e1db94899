/**
 * The services for leases and for client registrations for exactly-once writes. Both expire unless
 * the client renews them. This package must not know how a call reaches it.
 *
 * <p>Start reading at {@link io.quorate.api.lease.LeasesService}.
 */
package io.quorate.api.lease;
