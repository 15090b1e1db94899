/**
 * The exit codes of {@code kvd}, and the exception for a start that fails. This package knows no
 * other package of the server. Start at {@code ExitCode}.
 */
package io.quorate.boot.exit;
