package io.quorate.deploy.bench;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * One load of a {@link StoreComparison}, whose help describes each.
 *
 * @param valueBytes the size of the values, if the load names one, as {@code put:4096} does
 */
record Load(String kind, OptionalInt valueBytes) {

    /** A load with a size of its own puts at most so many keys, and the reads of those use them. */
    static final int LARGE_KEYS = 10_000;

    /** The size of the values of {@link EtcdWorkloads}, but for those with a lease. */
    static final int OBJECT_BYTES = 1_024;

    static final Load PUT = new Load("put", OptionalInt.empty());

    private static final List<String> OF_ALL_STORES = List.of("put", "get", "stale-get", "put-1");
    private static final List<String> PAGED = List.of("page", "list");
    private static final List<String> WORKLOADS =
            List.of("update", "watched-update", "lease", "mix", "range");
    private static final List<String> OF_KUBERNETES =
            List.of("kube-create", "kube-update", "kube-list");

    static Load parse(String text) {
        if (text.matches("put:[1-9][0-9]{0,5}"))
            return new Load(
                    "put", OptionalInt.of(Integer.parseInt(text.substring("put:".length()))));
        List<String> kinds =
                Stream.of(OF_ALL_STORES, PAGED, WORKLOADS, OF_KUBERNETES)
                        .flatMap(List::stream)
                        .toList();
        if (kinds.contains(text)) return new Load(text, OptionalInt.empty());
        throw new IllegalArgumentException("the loads are " + kinds + " and put:BYTES");
    }

    /** Whether the load has only blind puts, which go through all its keys first. */
    boolean isPut() {
        return kind.startsWith("put");
    }

    /** Whether it is one of the {@link EtcdWorkloads} or {@link KubernetesWorkloads}. */
    boolean isWorkload() {
        return WORKLOADS.contains(kind) || isOfKubernetes();
    }

    boolean isOfKubernetes() {
        return OF_KUBERNETES.contains(kind);
    }

    boolean writes() {
        return isPut() || (isWorkload() && !kind.equals("range") && !kind.equals("kube-list"));
    }

    /** The puts that must have written this load's keys just before. */
    Optional<Load> filler() {
        return kind.equals("mix") || kind.equals("range")
                ? Optional.of(new Load("put", OptionalInt.of(OBJECT_BYTES)))
                : Optional.empty();
    }

    /** How many requests are under way, unless the comparison's option says it. */
    OptionalInt clients() {
        return switch (kind) {
            case "put-1", "page", "list" -> OptionalInt.of(1);
            case "watched-update" -> OptionalInt.of(8);
            case "kube-list" -> OptionalInt.of(4);
            case "range", "kube-create", "kube-update" -> OptionalInt.of(16);
            case "update", "lease", "mix" -> OptionalInt.of(64);
            default -> OptionalInt.empty();
        };
    }

    boolean isServedBy(Store store) {
        return store == Store.ETCD
                || store == Store.ETCD_API
                || (valueBytes.isEmpty() && OF_ALL_STORES.contains(kind));
    }

    /** How many of a comparison's keys this load uses. */
    int keys(int all) {
        return valueBytes.isPresent() || kind.equals("list") || isWorkload()
                ? Math.min(all, LARGE_KEYS)
                : all;
    }

    @Override
    public String toString() {
        return valueBytes.isPresent() ? kind + ":" + valueBytes.getAsInt() : kind;
    }
}
