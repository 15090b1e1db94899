/**
 * The limits on the memory that requests and answers take. It must not know how a call is served.
 *
 * <p>Start reading at {@link io.quorate.adapter.grpc.memory.CallMemory}.
 */
package io.quorate.adapter.grpc.memory;
