package io.quorate.deploy.container;

import java.util.ArrayList;
import java.util.List;

/**
 * What a pod finds of a cluster in another Kubernetes namespace: the name of the service for
 * clients, which leads to one member. The other members have no name here, and no route.
 */
final class ForeignNamespace implements AutoCloseable {

    private static final String SERVICE = "quorate-client.storage.svc.cluster.local";

    private final String member;
    private final String network;

    /** Makes a network in which the service leads to this container. */
    ForeignNamespace(String member) {
        this.member = member;
        network = "quorate-apps-" + member;
        Docker.run("network", "create", "--internal", network).orFail();
        Docker.Result connected =
                Docker.run("network", "connect", "--alias", SERVICE, network, member);
        if (connected.exitCode() != 0) close();
        connected.orFail();
    }

    /** Runs a program of the image in a new container. */
    Docker.Result run(String program, String... arguments) {
        List<String> run = new ArrayList<>(List.of("run", "--rm", "--network", network));
        // Questions for unknown names stay in the container.
        run.addAll(List.of("--dns", "127.0.0.1", "--dns-search", "."));
        run.addAll(List.of("--dns-option", "timeout:1", "--dns-option", "attempts:1"));
        run.addAll(List.of("--env", "KVCTL_ENDPOINTS=" + SERVICE + ":7101"));
        run.addAll(List.of("--no-healthcheck", "--entrypoint", program, Image.tag()));
        run.addAll(List.of(arguments));
        return Docker.run(run.toArray(String[]::new));
    }

    @Override
    public void close() {
        Docker.run("network", "disconnect", network, member);
        Docker.run("network", "rm", network);
    }
}
