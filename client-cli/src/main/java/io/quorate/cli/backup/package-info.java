/**
 * {@code kvctl snapshot}: saves a backup of all groups, and checks a backup file. Of other commands
 * it knows only {@code cli.status}. The server restores backups.
 *
 * <p>Start reading at {@code Backup}. {@code wire.BackupFrame} has the format.
 */
package io.quorate.cli.backup;
