package io.quorate.deploy.chaos;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.InternalServerErrorException;
import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.HealthCheck;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Volume;

import io.quorate.deploy.container.Image;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.NodeHttpClient;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.TestCertificates;
import io.quorate.testkit.process.FreePorts;

import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.startupcheck.IsRunningStartupCheckStrategy;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Containers of the real image on a network of their own, each as the compose file runs it: root
 * file system read-only, no capabilities, data on a volume, the image's own timeouts. They are
 * killed and started through the engine, so that a container and its volume survive the faults.
 * Where libfaketime is, their wall clocks are years apart from the start. Their logs stay in {@code
 * target/it}.
 */
final class ContainerTarget implements ChaosTarget {

    private static final int STOP_SECONDS = 30;
    private static final String DATA = "/var/lib/quorate";
    private static final String TLS = "/etc/quorate/tls";

    /** A round asks for readiness itself, and is spared new processes every two seconds. */
    private static final HealthCheck NO_HEALTH_CHECK = new HealthCheck().withTest(List.of("NONE"));

    private final DockerClient engine = DockerClientFactory.instance().client();
    private final Network network = Network.newNetwork();
    private final List<ContainerMember> containers = new ArrayList<>();
    private final Path logs;

    /** A cluster of so many members, all ready. */
    ContainerTarget(String name, int members) {
        this(name, members, number -> WallClock.ofMember(name, number));
    }

    /** The same with the given wall clock for each member, from 1. */
    ContainerTarget(String name, int members, IntFunction<Optional<WallClock>> clocks) {
        logs = Distribution.freshDirectory(name);
        String cluster =
                IntStream.rangeClosed(1, members)
                        .mapToObj(i -> "n" + i + "=n" + i + ":" + PEERS)
                        .collect(Collectors.joining(","));
        try {
            for (int i = 1; i <= members; i++) {
                var clock = clocks.apply(i);
                var member =
                        new ContainerMember("n" + i, cluster, clock, SmallDisk.ofMember(name, i));
                containers.add(member);
                member.container.start();
            }
            for (ContainerMember member : containers) {
                Polling.await(member.id() + " of " + name + " is ready", member.pages::isReady);
            }
        } catch (Throwable failed) {
            close();
            throw failed;
        }
    }

    @Override
    public List<ChaosMember> members() {
        return List.copyOf(containers);
    }

    @Override
    public Set<FaultType> faultTypes() {
        Set<FaultType> faultTypes =
                EnumSet.of(FaultType.KILL, FaultType.STOP, FaultType.PAUSE, FaultType.CUT);
        faultTypes.addAll(NetworkFaults.supportedTypes());
        if (WallClock.isFakeable())
            faultTypes.addAll(EnumSet.of(FaultType.AHEAD, FaultType.BEHIND));
        if (SmallDisk.isPossible()) faultTypes.add(FaultType.FULL);
        return faultTypes;
    }

    @Override
    public void close() {
        try {
            for (ContainerMember member : containers) {
                if (member.pages.isReady()) member.pages.awaitIdle();
            }
        } finally {
            containers.forEach(ContainerMember::close);
            network.close();
        }
    }

    /** Whoever asks for readiness waits for it; a start alone waits for nothing. */
    private static final class NoWait extends AbstractWaitStrategy {

        @Override
        protected void waitUntilReady() {}
    }

    private final class ContainerMember implements ChaosMember {

        private final String id;
        private final int clientPort = FreePorts.take();
        private final int httpPort = FreePorts.take();
        private final NodeHttpClient pages = new NodeHttpClient("127.0.0.1:" + httpPort);
        private final Optional<WallClock> clock;
        private final Optional<SmallDisk> disk;
        private final NetworkFaults networkFaults = new NetworkFaults(this::namespace);
        private final GenericContainer<?> container;

        ContainerMember(
                String id, String cluster, Optional<WallClock> clock, Optional<SmallDisk> disk) {
            this.id = id;
            this.clock = clock;
            this.disk = disk;
            container =
                    new GenericContainer<>(Image.tag())
                            .withNetwork(network)
                            .withNetworkAliases(id)
                            .withEnv("KVD_ID", id)
                            .withEnv("KVD_ENGINE", Distribution.engine())
                            .withEnv("KVD_INITIAL_CLUSTER", cluster)
                            .withEnv("KVD_ADVERTISE_CLIENT", clientAddress())
                            .withEnv("KVD_JOURNAL_SEGMENT_SIZE", "8MiB")
                            .withEnv(FAST_START_OPTIONS)
                            .withEnv(clock.map(_ -> WallClock.environmentInside()).orElse(Map.of()))
                            .withStartupCheckStrategy(new IsRunningStartupCheckStrategy())
                            .waitingFor(new NoWait())
                            .withCreateContainerCmdModifier(
                                    create -> create.withHealthcheck(NO_HEALTH_CHECK))
                            .withCreateContainerCmdModifier(
                                    create -> asInProduction(create.getHostConfig()));
            if (TestCertificates.isOn()) container.withEnv(TestCertificates.kvdVariables(TLS));
        }

        private void asInProduction(HostConfig host) {
            host.withReadonlyRootfs(true)
                    .withCapDrop(Capability.ALL)
                    .withSecurityOpts(List.of("no-new-privileges"))
                    .withPortBindings(published(clientPort, CLIENTS), published(httpPort, HTTP));
            List<Bind> binds = new ArrayList<>();
            disk.ifPresent(its -> binds.add(bind(its.directory(), DATA, AccessMode.rw)));
            Map<Path, String> ofClock = clock.map(WallClock::mounts).orElse(Map.of());
            ofClock.forEach((from, to) -> binds.add(bind(from, to, AccessMode.ro)));
            if (TestCertificates.isOn()) binds.add(bind(certificates(), TLS, AccessMode.ro));
            host.withBinds(binds);
        }

        private Path certificates() {
            Path link = logs.resolve(id + "-tls");
            TestCertificates.get().issueToNode(link, "quorate", id, id);
            return TestCertificates.readableByAll(link);
        }

        private static Bind bind(Path from, String to, AccessMode mode) {
            return new Bind(from.toAbsolutePath().toString(), new Volume(to), mode);
        }

        private static PortBinding published(int port, int inside) {
            return PortBinding.parse("127.0.0.1:" + port + ":" + inside);
        }

        @Override
        public String id() {
            return id;
        }

        @Override
        public String clientAddress() {
            return "127.0.0.1:" + clientPort;
        }

        @Override
        public NodeHttpClient http() {
            return pages;
        }

        @Override
        public boolean isAlive() {
            return Boolean.TRUE.equals(
                    engine.inspectContainerCmd(name()).exec().getState().getRunning());
        }

        private String name() {
            return container.getContainerId();
        }

        private String namespace() {
            Long pid = engine.inspectContainerCmd(name()).exec().getState().getPidLong();
            if (pid == null) throw new AssertionError(id + " has no process");
            return "/proc/" + pid + "/ns/net";
        }

        @Override
        public String address() {
            return engine
                    .inspectContainerCmd(name())
                    .exec()
                    .getNetworkSettings()
                    .getNetworks()
                    .values()
                    .stream()
                    .map(ContainerNetwork::getIpAddress)
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(id + " has no network"));
        }

        @Override
        public NetworkFaults networkFaults() {
            return networkFaults;
        }

        @Override
        public void inject(FaultType type) {
            switch (type) {
                case KILL -> {
                    engine.killContainerCmd(name()).exec();
                    Polling.await(id + " has ended", () -> !isAlive());
                }
                case STOP -> {
                    engine.stopContainerCmd(name()).withTimeout(STOP_SECONDS).exec();
                    Long code =
                            engine.inspectContainerCmd(name()).exec().getState().getExitCodeLong();
                    if (code == null || code != 0) {
                        throw new AssertionError(id + " was stopped: exit " + code);
                    }
                }
                case PAUSE -> Polling.await(id + " is paused", this::pause);
                case CUT ->
                        engine.disconnectFromNetworkCmd()
                                .withContainerId(name())
                                .withNetworkId(network.getId())
                                .exec();
                case DEAF, MUTE, SLOW -> networkFaults.inject(type);
                case AHEAD, BEHIND -> clock.orElseThrow().inject(type);
                case FULL -> disk.orElseThrow().fill();
            }
        }

        @Override
        public void heal(FaultType type) {
            switch (type) {
                case KILL, STOP -> engine.startContainerCmd(name()).exec();
                case PAUSE -> engine.unpauseContainerCmd(name()).exec();
                case CUT ->
                        engine.connectToNetworkCmd()
                                .withContainerId(name())
                                .withNetworkId(network.getId())
                                .withContainerNetwork(new ContainerNetwork().withAliases(id))
                                .exec();
                case DEAF, MUTE, SLOW -> networkFaults.heal(type);
                case AHEAD, BEHIND -> clock.orElseThrow().heal();
                case FULL -> disk.orElseThrow().clear();
            }
        }

        /** While a process of the container is being started the engine may be unable to. */
        private boolean pause() {
            try {
                engine.pauseContainerCmd(name()).exec();
                return true;
            } catch (InternalServerErrorException unableToFreeze) {
                return false;
            }
        }

        private void keepLog() {
            try {
                Files.writeString(logs.resolve(id + ".log"), container.getLogs());
            } catch (IOException cannotWrite) {
                throw new UncheckedIOException(cannotWrite);
            }
        }

        void close() {
            pages.close();
            if (container.getContainerId() != null) { // it was started
                keepLog();
                container.stop();
            }
            disk.ifPresent(SmallDisk::close);
        }
    }
}
