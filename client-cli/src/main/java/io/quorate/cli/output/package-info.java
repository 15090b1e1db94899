/**
 * What kvctl prints: standard streams, JSON, tables, error messages and exit codes. This package
 * must not know picocli or any command.
 *
 * <p>Start reading at {@code Streams}. {@code ErrorMessages} has the text and the exit code of each
 * failure.
 */
package io.quorate.cli.output;
