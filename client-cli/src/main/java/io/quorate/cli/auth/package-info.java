/**
 * {@code kvctl auth}, {@code kvctl user} and {@code kvctl role}: enables authentication, and
 * manages users and their rights. This package must not know other commands.
 *
 * <p>Start reading at {@code AuthCommand}.
 */
package io.quorate.cli.auth;
