/**
 * {@code kvctl status}, {@code health} and {@code top}. Commands in other packages also use this
 * package's classes to fetch the cluster's status. This package must not depend on those other
 * packages.
 *
 * <p>Start reading at {@code MemberStatuses}.
 */
package io.quorate.cli.status;
