/**
 * {@code kvctl shell}: runs many commands over the same connections. This package must not depend
 * on {@code Kvctl}, which passes in a {@code ShellCommand.Runner}.
 *
 * <p>Start reading at {@code Shell}.
 */
package io.quorate.cli.shell;
