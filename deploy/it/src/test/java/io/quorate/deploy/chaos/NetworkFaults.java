package io.quorate.deploy.chaos;

import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.SystemCommands;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Injects faults into the network of one member. The member has no privileges, so root enters its
 * network namespace from outside.
 */
final class NetworkFaults {

    /** About a third of what the load of a round sends: what waits grows, and is worked off. */
    private static final List<String> BANDWIDTH_LIMIT =
            List.of("tbf", "rate", "2mbit", "burst", "16kb", "latency", "200ms");

    private static final List<String> FROM_ANYONE = List.of();
    private static final Set<FaultType> POSSIBLE = possible();

    private final Supplier<String> namespace;

    /**
     * The faults of one member.
     *
     * @param namespace the file of its network namespace, which may be another after each start
     */
    NetworkFaults(Supplier<String> namespace) {
        this.namespace = namespace;
    }

    /** The fault types that this machine supports. */
    static Set<FaultType> supportedTypes() {
        return POSSIBLE;
    }

    private static Set<FaultType> possible() {
        Set<FaultType> possible = EnumSet.noneOf(FaultType.class);
        boolean canDrop = isPossible(dropping("--append", "INPUT", FROM_ANYONE, "tcp", "--sport"));
        boolean canShape = isPossible(shaping("add", "lo"));
        RequiredTools.expect(
                canDrop, "a way to cut a network in one direction (root, nsenter, iptables)");
        RequiredTools.expect(canShape, "a way to slow a network (root, nsenter, tc with tbf)");
        if (canDrop) possible.addAll(EnumSet.of(FaultType.DEAF, FaultType.MUTE));
        if (canShape) possible.add(FaultType.SLOW);
        return possible;
    }

    /** Tries it in a namespace of its own, which goes with the command. */
    private static boolean isPossible(List<String> command) {
        return SystemCommands.succeeds(joined(List.of("unshare", "--net"), command));
    }

    /** At their port members speak to each other, whichever of the two has connected. */
    private static List<String> dropping(
            String action, String chain, List<String> source, String protocol, String side) {
        List<String> rule =
                List.of("--protocol", protocol, side, Integer.toString(ChaosTarget.PEERS));
        return joined(
                List.of("iptables", "--wait", action, chain),
                source,
                rule,
                List.of("--jump", "DROP"));
    }

    private static List<String> shaping(String action, String device) {
        return joined(List.of("tc", "qdisc", action, "dev", device, "root"), BANDWIDTH_LIMIT);
    }

    @SafeVarargs
    private static List<String> joined(List<String>... parts) {
        List<String> all = new ArrayList<>();
        for (List<String> part : parts) all.addAll(part);
        return all;
    }

    /** Injects a fault, which affects everything that shares this network. */
    void inject(FaultType type) {
        switch (type) {
            case DEAF -> packets("--append", "INPUT", FROM_ANYONE);
            case MUTE -> packets("--append", "OUTPUT", FROM_ANYONE);
            case SLOW -> runInNamespace(shaping("add", device()));
            case KILL, STOP, PAUSE, CUT, AHEAD, BEHIND, FULL ->
                    throw new IllegalArgumentException(type + " is not of the network");
        }
    }

    /** Undoes it. */
    void heal(FaultType type) {
        switch (type) {
            case DEAF -> packets("--delete", "INPUT", FROM_ANYONE);
            case MUTE -> packets("--delete", "OUTPUT", FROM_ANYONE);
            case SLOW -> runInNamespace(shaping("del", device()));
            case KILL, STOP, PAUSE, CUT, AHEAD, BEHIND, FULL ->
                    throw new IllegalArgumentException(type + " is not of the network");
        }
    }

    /** From now on nothing of the member at an address reaches it. */
    void dropPacketsFrom(String address) {
        packets("--append", "INPUT", List.of("--source", address));
    }

    /** Undoes that. */
    void acceptPacketsFrom(String address) {
        packets("--delete", "INPUT", List.of("--source", address));
    }

    private void packets(String action, String chain, List<String> source) {
        runInNamespace(dropping(action, chain, source, "tcp", "--sport"));
        runInNamespace(dropping(action, chain, source, "tcp", "--dport"));
        runInNamespace(dropping(action, chain, source, "udp", "--dport")); // the probes of liveness
    }

    /** An engine numbers the devices of a container by how often it was connected. */
    private String device() {
        return runInNamespace(List.of("cat", "/proc/net/dev"))
                .lines()
                .map(line -> line.strip().split(":", 2)[0])
                .filter(name -> name.startsWith("eth"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no network in " + namespace.get()));
    }

    private String runInNamespace(List<String> command) {
        return SystemCommands.run(joined(List.of("nsenter", "--net=" + namespace.get()), command));
    }
}
