package io.quorate.core.command;

/**
 * The rules by which a command is applied, where a {@link ClusterVersion} changed them. All
 * replicas apply it alike: the leader marks a command for the rules of version 2, and those of
 * version 9 hold for every entry after the one that raises the version.
 */
public enum ApplyRules {
    OF_VERSION_1,

    /**
     * If a change ends a lease, its place is free for a lease that the same change makes. A new
     * lease without a requested id gets one that no other lease has. Limits bound the bytes that a
     * command may read, and those of the keys that it may remove.
     */
    OF_VERSION_2,
    /**
     * Beyond the limits on leases and clients, there is a reserve for users who have few. A
     * transaction may replace and delete more bytes than it may return.
     */
    OF_VERSION_9
}
