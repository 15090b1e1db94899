/**
 * How services reach the replica: writes, reads at each consistency level, and keyspaces by name.
 * It must not know any service.
 *
 * <p>A service method refuses a request by throwing a gRPC error, with which the dispatcher fails
 * the call. Code that runs later, in a callback, needs {@code Responses.checked} for that.
 *
 * <p>Start reading at {@link io.quorate.api.group.WriteSubmitter}.
 */
package io.quorate.api.group;
