package io.quorate.deploy.chaos;

import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.NodeHttpClient;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Real {@code kvd} processes as a chaos target. Where the machine allows it, each has its own
 * network, disk and wall clock, which get the same faults as those of containers.
 */
final class ProcessTarget implements ChaosTarget {

    private final Optional<VirtualSwitch> network;
    private final List<MemberResources> resources = new ArrayList<>();
    private final List<ChaosMember> members = new ArrayList<>();
    private final LocalCluster cluster;

    /** A cluster of so many members, all ready. */
    ProcessTarget(String name, int members) {
        network =
                VirtualSwitch.isPossible()
                        ? Optional.of(new VirtualSwitch(members))
                        : Optional.empty();
        try {
            for (int i = 0; i < members; i++) resources.add(new MemberResources(name, i));
            cluster =
                    LocalCluster.startedAt(
                            name, resources.stream().map(MemberResources::environment).toList());
        } catch (Throwable failed) {
            closeResources();
            throw failed;
        }
        for (int i = 0; i < members; i++) {
            this.members.add(new ProcessMember(cluster.nodes().get(i), resources.get(i)));
        }
    }

    @Override
    public List<ChaosMember> members() {
        return List.copyOf(members);
    }

    @Override
    public Set<FaultType> faultTypes() {
        Set<FaultType> faultTypes = EnumSet.of(FaultType.KILL, FaultType.STOP, FaultType.PAUSE);
        if (network.isPresent()) {
            faultTypes.add(FaultType.CUT);
            faultTypes.addAll(NetworkFaults.supportedTypes());
        }
        if (WallClock.isFakeable())
            faultTypes.addAll(EnumSet.of(FaultType.AHEAD, FaultType.BEHIND));
        if (SmallDisk.isPossible()) faultTypes.add(FaultType.FULL);
        return faultTypes;
    }

    @Override
    public void close() {
        try {
            cluster.close();
        } finally {
            closeResources();
        }
    }

    private void closeResources() {
        resources.forEach(MemberResources::close);
        network.ifPresent(VirtualSwitch::close);
    }

    /** What a process has of its own. */
    private final class MemberResources {

        private final Optional<VirtualSwitch.Socket> socket;
        private final Optional<WallClock> clock;
        private final Optional<SmallDisk> disk;

        MemberResources(String name, int index) {
            socket = network.map(own -> own.sockets().get(index));
            clock = WallClock.ofMember(name, index + 1);
            disk = SmallDisk.ofMember(name, index + 1);
        }

        NodeEnvironment environment() {
            NodeEnvironment environment =
                    socket.map(VirtualSwitch.Socket::environment)
                            .orElseGet(NodeEnvironment::onLoopback)
                            .with(FAST_START_OPTIONS)
                            .with(clock.map(WallClock::environment).orElse(Map.of()));
            return disk.map(SmallDisk::directory).map(environment::withData).orElse(environment);
        }

        void close() {
            disk.ifPresent(SmallDisk::close);
        }
    }

    private final class ProcessMember implements ChaosMember {

        private final KvdNode process;
        private final MemberResources own;
        private final NetworkFaults networkFaults = new NetworkFaults(() -> socket().path());

        ProcessMember(KvdNode process, MemberResources own) {
            this.process = process;
            this.own = own;
        }

        private VirtualSwitch.Socket socket() {
            return own.socket.orElseThrow();
        }

        @Override
        public String id() {
            return process.id();
        }

        @Override
        public String clientAddress() {
            return process.clientAddress();
        }

        @Override
        public NodeHttpClient http() {
            return process.http();
        }

        @Override
        public boolean isAlive() {
            return process.isAlive();
        }

        @Override
        public void inject(FaultType type) {
            switch (type) {
                case KILL -> {
                    process.kill();
                    process.awaitEnd();
                }
                case STOP -> {
                    int code = process.terminate();
                    if (code != 0) throw new AssertionError(id() + " was stopped: exit " + code);
                }
                case PAUSE -> process.pause();
                case CUT -> socket().unplug();
                case DEAF, MUTE, SLOW -> networkFaults.inject(type);
                case AHEAD, BEHIND -> own.clock.orElseThrow().inject(type);
                case FULL -> own.disk.orElseThrow().fill();
            }
        }

        @Override
        public void heal(FaultType type) {
            switch (type) {
                case KILL, STOP -> cluster.start(process);
                case PAUSE -> process.resume();
                case CUT -> socket().plugIn();
                case DEAF, MUTE, SLOW -> networkFaults.heal(type);
                case AHEAD, BEHIND -> own.clock.orElseThrow().heal();
                case FULL -> own.disk.orElseThrow().clear();
            }
        }

        @Override
        public String address() {
            return socket().address();
        }

        @Override
        public NetworkFaults networkFaults() {
            return networkFaults;
        }
    }
}
