package io.quorate.core.command;

/**
 * The versions of the rules for applying a command. All replicas must use the same rules: the
 * leader flags each command that uses those of version 2, and those of version 9 hold for every
 * entry after the one that raises the {@link ClusterVersion}.
 */
public enum ApplyRules {
    OF_VERSION_1,

    /**
     * The rules since cluster version 2. If a change ends one lease and creates another, the ended
     * one does not count toward the lease limit. A generated lease id never collides with an
     * existing one. The bytes that a command may read or remove are limited.
     */
    OF_VERSION_2,
    /**
     * The lease and client tables have reserve capacity for users who hold few entries. A
     * transaction may replace and delete more bytes than it may return.
     */
    OF_VERSION_9
}
