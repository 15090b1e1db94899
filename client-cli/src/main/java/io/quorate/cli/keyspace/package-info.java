/**
 * {@code kvctl keyspace}: creates, shows, alters and deletes keyspaces, and recovers a keyspace
 * that has lost replicas. Of the other command packages, this package uses only {@code cli.backup},
 * {@code cli.group} and {@code cli.status}.
 *
 * <p>Start reading at {@code KeyspaceCommand}.
 */
package io.quorate.cli.keyspace;
