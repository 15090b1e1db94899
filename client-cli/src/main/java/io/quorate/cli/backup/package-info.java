/**
 * {@code kvctl snapshot} saves a backup of all groups, and checks a backup file. {@code kvctl
 * backup} keeps such files in a directory or an S3 bucket. Restoring is done by the server: {@code
 * TrialRestore} runs kvd's check of a backup, and {@code RestorePlan} prints the kvd commands that
 * restore it. The only other command package that this one uses is {@code cli.status}.
 *
 * <p>Start reading at {@code Backup}, and at {@code BackupStore} for what a destination holds.
 * {@code Retention} decides which backups there are a cluster's own. {@code wire.BackupFrame}
 * defines the file format.
 */
package io.quorate.cli.backup;
