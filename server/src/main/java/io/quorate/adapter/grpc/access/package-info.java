/**
 * How services reach the replica: writes, reads at each consistency level, and keyspaces by name.
 * It must not know any service.
 *
 * <p>Start reading at {@link io.quorate.adapter.grpc.access.WriteSubmitter}.
 */
package io.quorate.adapter.grpc.access;
