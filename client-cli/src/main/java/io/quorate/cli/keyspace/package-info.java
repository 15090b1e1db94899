/**
 * {@code kvctl keyspace}: creates, shows, alters, recovers and deletes keyspaces. Of other commands
 * it knows only {@code cli.status}.
 *
 * <p>Start reading at {@code KeyspaceCommand}.
 */
package io.quorate.cli.keyspace;
