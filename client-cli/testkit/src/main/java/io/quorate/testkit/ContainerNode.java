package io.quorate.testkit;

import static java.util.stream.Collectors.joining;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.PortBinding;

import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.startupcheck.StartupCheckStrategy;
import org.testcontainers.containers.wait.strategy.WaitAllStrategy;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A member in a container of Quorate's image. Testcontainers, an optional dependency, creates and
 * removes the container. Kills and restarts go directly to Docker, so that the container keeps its
 * volume.
 *
 * <p>The ports on loopback are fixed. Docker would choose others at each start, and a member must
 * know its client address before it starts.
 */
final class ContainerNode extends Node {

    private static final int CLIENT_PORT = 7101;
    private static final int PEER_PORT = 7201;
    private static final int HTTP_PORT = 7301;

    private final DockerClient engine = DockerClientFactory.instance().client();
    private final GenericContainer<?> container;
    private final Runnable leaveNetwork;

    private ContainerNode(
            String id,
            String cluster,
            String image,
            Network network,
            Runnable leaveNetwork,
            Optional<Certificates> tls) {
        super(id);
        this.leaveNetwork = leaveNetwork;
        List<String> flags =
                kvdFlags(
                        cluster,
                        tls.map(its -> its.flags(ImageCertificates.INSIDE)).orElse(List.of()),
                        "--advertise-client=" + clientAddress());
        var ports =
                List.of(
                        PortBinding.parse(clientAddress() + ":" + CLIENT_PORT),
                        PortBinding.parse(httpAddress() + ":" + HTTP_PORT));
        container =
                new GenericContainer<>(image)
                        .withNetwork(network)
                        .withNetworkAliases(id)
                        .withCommand(flags.toArray(String[]::new))
                        .withCreateContainerCmdModifier(
                                create -> create.getHostConfig().withPortBindings(ports))
                        .withStartupCheckStrategy(new NoCheck())
                        .waitingFor(new WaitAllStrategy());
        tls.ifPresent(its -> ImageCertificates.copy(its.of(id), container));
    }

    /** Turns off Testcontainers' startup check: {@link MemberWaiter} waits for the members. */
    private static final class NoCheck extends StartupCheckStrategy {

        @Override
        public StartupStatus checkStartupState(DockerClient engine, String containerId) {
            return StartupStatus.SUCCESSFUL;
        }
    }

    /** Creates the members of a new cluster. Their network is removed with the last of them. */
    static List<Node> cluster(List<String> ids, String image, Optional<Certificates> tls) {
        tls.ifPresent(its -> ImageCertificates.issue(image, ids, its));
        String cluster =
                ids.stream().map(id -> id + "=" + id + ":" + PEER_PORT).collect(joining(","));
        Network network = Network.newNetwork();
        var members = new AtomicInteger(ids.size());
        Runnable leave =
                () -> {
                    if (members.decrementAndGet() == 0) network.close();
                };
        return ids.stream()
                .<Node>map(id -> new ContainerNode(id, cluster, image, network, leave, tls))
                .toList();
    }

    private boolean exists() {
        return container.getContainerId() != null;
    }

    @Override
    void start() {
        if (exists()) engine.startContainerCmd(container.getContainerId()).exec();
        else container.start();
    }

    @Override
    void kill() {
        if (isAlive()) end("KILL");
    }

    @Override
    void stop() {
        end("TERM");
    }

    private void end(String signal) {
        signal(signal);
        engine.waitContainerCmd(container.getContainerId()).start().awaitStatusCode();
    }

    /** Sends SIGSTOP, since {@code docker pause} may fail while a health check is starting. */
    @Override
    void pause() {
        signal("STOP");
    }

    @Override
    void resume() {
        signal("CONT");
    }

    private void signal(String name) {
        engine.killContainerCmd(container.getContainerId()).withSignal(name).exec();
    }

    @Override
    boolean isAlive() {
        return container.isRunning();
    }

    @Override
    String log() {
        return exists() ? container.getLogs() : "";
    }

    @Override
    void remove() {
        container.stop();
        leaveNetwork.run();
    }
}
