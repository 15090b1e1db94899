/**
 * {@code kvctl status}, {@code health} and {@code top}, and the views of the cluster that other
 * commands use too. This package must not know those commands.
 *
 * <p>Start reading at {@code MemberStatuses}.
 */
package io.quorate.cli.status;
