/**
 * Two services: one for leases, and one that registers clients for exactly-once writes. Leases and
 * registrations both expire unless the client renews them. This package must not depend on the code
 * that receives and routes calls.
 *
 * <p>Start reading at {@link io.quorate.api.lease.LeasesService}.
 */
package io.quorate.api.lease;
