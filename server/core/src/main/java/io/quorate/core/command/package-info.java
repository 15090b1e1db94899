/**
 * The requests and responses of the state machine: commands, outcomes, their limits, and their
 * encoded forms. It must not know how a command is applied. Of {@code core.store} it uses only the
 * encoding of numbers and bytes.
 *
 * <p>Start reading at {@link io.quorate.core.command.Command}.
 */
package io.quorate.core.command;
