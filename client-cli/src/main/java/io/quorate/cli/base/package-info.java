/**
 * What all commands share: base classes, global options, argument parsing, clients and Ctrl-C. This
 * package must not know {@code Kvctl} or any command.
 *
 * <p>Start reading at {@code KvctlCommand}, then {@code Subcommand}.
 */
package io.quorate.cli.base;
