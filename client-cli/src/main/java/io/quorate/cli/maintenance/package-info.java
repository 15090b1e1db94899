/**
 * {@code kvctl compact} and {@code kvctl digest}: history compaction and the corruption check. The
 * only other command package that this one uses is {@code cli.status}.
 *
 * <p>Each command is one class.
 */
package io.quorate.cli.maintenance;
