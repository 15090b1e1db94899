/**
 * What all calls of clients have in common: headers, session tokens, failures as statuses, and
 * tracing. It must not know any service.
 *
 * <p>Start reading at {@link io.quorate.call.GrpcErrors}.
 */
package io.quorate.call;
