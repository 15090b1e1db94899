/**
 * {@code kvctl status}, {@code health} and {@code top}. Commands in other packages also use the
 * views of the cluster defined here; this package must not depend on those other packages.
 *
 * <p>Start reading at {@code MemberStatuses}.
 */
package io.quorate.cli.status;
