/**
 * {@code kvctl keyspace}: creates, shows, alters, recovers and deletes keyspaces. This package must
 * not know other commands.
 *
 * <p>Start reading at {@code KeyspaceCommand}.
 */
package io.quorate.cli.keyspace;
