/**
 * Sends calls to one group or member over gRPC, singly or in batches, by the rules in {@code
 * client.core}. This package also makes the client's own calls: sign-in, registration and lookups.
 * It is not public API. It knows only the protocol's messages and {@code Failure}, not the client's
 * public types.
 *
 * <p>Start reading at {@code Call}. {@code ClientContext} holds what all calls share.
 */
package io.quorate.client.internal.call;
