/**
 * {@code kvctl keyspace}: creates, shows, alters, recovers and deletes keyspaces. The only other
 * command package that it depends on is {@code cli.status}.
 *
 * <p>Start reading at {@code KeyspaceCommand}.
 */
package io.quorate.cli.keyspace;
