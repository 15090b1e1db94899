/**
 * How services reach the replica: writes, reads at each consistency level, and keyspaces by name.
 * It must not know any service.
 *
 * <p>Start reading at {@link io.quorate.api.group.WriteSubmitter}.
 */
package io.quorate.api.group;
