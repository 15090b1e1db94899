/**
 * {@code kvctl compact} and {@code kvctl digest}: history compaction and the corruption check. Of
 * other commands it knows only {@code cli.status}.
 *
 * <p>Each command is one class.
 */
package io.quorate.cli.maintenance;
