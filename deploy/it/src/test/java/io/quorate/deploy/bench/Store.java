package io.quorate.deploy.bench;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** A store, and the client that calls it. The help of {@link StoreComparison} describes each. */
enum Store {
    QUORATE,
    UNARY,
    PAXOS,
    RING,
    GROUPS,
    ETCD_API,
    ETCD,
    RHEAKV,
    ZOOKEEPER;

    /** How many groups {@link #GROUPS} has. */
    static final int GROUP_COUNT = 64;

    static Store named(String name) {
        List<Store> all = Arrays.asList(values());
        return all.stream()
                .filter(store -> store.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the stores are " + all));
    }

    boolean isQuorate() {
        return this != ETCD && !isRival();
    }

    /** Whether the module {@link Rivals} has it. */
    boolean isRival() {
        return this == RHEAKV || this == ZOOKEEPER;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
