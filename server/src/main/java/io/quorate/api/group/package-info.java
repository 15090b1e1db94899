/**
 * The classes that gRPC services use to reach the local replica: to submit writes, to read at each
 * consistency level, and to look up keyspaces by name. This package must not depend on any service.
 *
 * <p>A service method refuses a request by throwing a gRPC error. The dispatcher catches the error
 * and fails the call. The dispatcher cannot catch errors from a callback that runs later, so wrap a
 * callback's code in {@code Responses.checked}.
 *
 * <p>Start reading at {@link io.quorate.api.group.WriteSubmitter}.
 */
package io.quorate.api.group;
