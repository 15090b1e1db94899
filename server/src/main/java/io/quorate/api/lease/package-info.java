/**
 * The services for what expires unless a client renews it: leases, and the registrations for
 * exactly-once writes. This package must not know how a call reaches it.
 *
 * <p>Start reading at {@link io.quorate.api.lease.LeasesService}.
 */
package io.quorate.api.lease;
