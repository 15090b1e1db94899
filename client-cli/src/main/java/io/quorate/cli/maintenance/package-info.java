/**
 * {@code kvctl compact} and {@code kvctl digest}: compaction of the MVCC history, and the
 * corruption check. Among the command packages, this package depends only on {@code cli.status}.
 *
 * <p>Each command is one class.
 */
package io.quorate.cli.maintenance;
