/**
 * The command line, kvctl: the entry point, the list of commands, and usage errors. The commands
 * are in subpackages by topic, such as {@code cli.lease}. They build on {@code cli.base} and {@code
 * cli.output}, and use {@link io.quorate.client.KvClient}. None of these packages may depend on the
 * server.
 *
 * <p>Start reading at {@link io.quorate.cli.Kvctl}. {@code ExitCode} has the exit codes, and {@code
 * ErrorMessages} the texts of errors.
 */
package io.quorate.cli;
