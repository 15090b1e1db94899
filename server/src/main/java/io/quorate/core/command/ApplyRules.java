package io.quorate.core.command;

/**
 * The rules by which a command is applied, where a {@link ClusterVersion} changed them. The leader
 * writes them into the command, so all replicas apply it alike.
 */
public enum ApplyRules {
    OF_VERSION_1,

    /**
     * If a change ends a lease, its place is free for a lease that the same change makes. A new
     * lease without a requested id gets one that no other lease has. Limits bound the bytes that a
     * command may read, and those of the keys that it may remove.
     */
    OF_VERSION_2
}
