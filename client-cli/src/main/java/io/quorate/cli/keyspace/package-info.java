/**
 * {@code kvctl keyspace}: creates, shows, alters, recovers and deletes keyspaces. The other command
 * packages that it depends on are {@code cli.backup}, {@code cli.group} and {@code cli.status}.
 *
 * <p>Start reading at {@code KeyspaceCommand}.
 */
package io.quorate.cli.keyspace;
