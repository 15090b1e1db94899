package io.quorate.peer;

import io.quorate.core.NodeId;
import io.quorate.peer.v1.Hello;

/**
 * How many stores a node can hold. Each consensus group, including group 1, and each quorum
 * keyspace needs one store. {@code limitedBy} is the resource that runs out first.
 */
public record StoreCapacity(int stores, Hello.Resource limitedBy) {

    /** The capacity assumed for a node that has not reported one. */
    public static final StoreCapacity UNLIMITED = byOpenFiles(Integer.MAX_VALUE);

    public static StoreCapacity byOpenFiles(int stores) {
        return new StoreCapacity(stores, Hello.Resource.OPEN_FILES);
    }

    public static StoreCapacity byHeap(int stores) {
        return new StoreCapacity(stores, Hello.Resource.HEAP);
    }

    public static StoreCapacity byDirectMemory(int stores) {
        return new StoreCapacity(stores, Hello.Resource.DIRECT_MEMORY);
    }

    static StoreCapacity of(Hello hello) {
        if (hello.getStoresMax() <= 0) return UNLIMITED;
        return new StoreCapacity(hello.getStoresMax(), hello.getStoresLimitedBy());
    }

    /** The error message, with advice, for a member that has no room for another keyspace. */
    public String explain(NodeId member) {
        int keyspaces = stores - 1;
        String noun = keyspaces == 1 ? " keyspace" : " keyspaces";
        String some = " for only " + keyspaces + noun + " outside group 1: raise ";
        String reason =
                switch (limitedBy) {
                    case OPEN_FILES -> "may open files" + some + "its limit (ulimit -n)";
                    case HEAP -> "has heap memory" + some + "-Xmx in KVD_JAVA_OPTS";
                    case DIRECT_MEMORY ->
                            "has off-heap memory"
                                    + some
                                    + "-XX:MaxDirectMemorySize in KVD_JAVA_OPTS";
                    case UNRECOGNIZED -> "has resources" + some + "its limits";
                };
        return "member " + member + " " + reason + " and restart it";
    }
}
