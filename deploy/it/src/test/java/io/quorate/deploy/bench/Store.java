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
    UNARY_RING,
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

    boolean isRing() {
        return this == RING || this == UNARY_RING;
    }

    /** Whether the Java client makes a call for each request. */
    boolean isUnary() {
        return this == UNARY || this == PAXOS || this == UNARY_RING;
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
