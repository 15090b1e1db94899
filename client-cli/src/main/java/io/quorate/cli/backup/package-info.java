/**
 * The backup commands. {@code kvctl snapshot} saves a backup of all groups, and checks a backup
 * file. {@code kvctl backup} keeps such files at a destination: a directory or an S3 bucket.
 * Restoring is done by the server: {@code TrialRestore} runs kvd's check of a backup, and {@code
 * RestorePlan} prints the kvd commands that restore it. The only other command package that this
 * package uses is {@code cli.status}.
 *
 * <p>Start reading at {@code Backup}. {@code BackupStore} describes the files at a destination, and
 * {@code Retention} decides which of those backups belong to a given cluster. {@code
 * wire.BackupFrame} defines the file format.
 */
package io.quorate.cli.backup;
