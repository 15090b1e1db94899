/**
 * Overload protection: the limits on the memory that requests and responses take. It must not know
 * how a call is served. Start reading at {@link io.quorate.call.memory.CallMemory}.
 */
package io.quorate.call.memory;
