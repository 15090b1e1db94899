/**
 * {@code kvctl snapshot}: saves a backup of all groups, and checks a backup file. Restoring is done
 * by the server. The only other command package that this one uses is {@code cli.status}.
 *
 * <p>Start reading at {@code Backup}. {@code wire.BackupFrame} defines the file format.
 */
package io.quorate.cli.backup;
