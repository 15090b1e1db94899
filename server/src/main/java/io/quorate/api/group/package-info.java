/**
 * How services reach the replica: writes, reads at each consistency level, and keyspaces by name.
 * This package must not know any service.
 *
 * <p>A service method refuses a request by throwing a gRPC error. The dispatcher catches the error
 * and fails the call. A callback runs outside the dispatcher, so it needs {@code Responses.checked}
 * to catch such errors.
 *
 * <p>Start reading at {@link io.quorate.api.group.WriteSubmitter}.
 */
package io.quorate.api.group;
