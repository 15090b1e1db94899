package io.quorate.deploy.service;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.ReleasedDistribution;
import io.quorate.deploy.harness.RunningProgram;
import io.quorate.testkit.process.Orphans;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/**
 * Runs the pods of one namespace as processes, with their commands, variables and volumes. Each pod
 * of the StatefulSet {@code quorate} has a loopback address, and its names in a hosts file. Pods
 * start and stop only during {@link #await}.
 */
@SuppressWarnings("InlineFormatString") // Long templates read better under a name.
final class Kubelet implements AutoCloseable {

    private static final String READY =
            """
            {"phase": "Running", "conditions": [{"type": "Ready", "status": "True",
              "lastTransitionTime": "2026-01-01T00:00:00Z"}]}\
            """;

    private static final String STOP_HOOK = "/spec/containers/0/lifecycle/preStop/exec/command";

    private static final String NOT_READY =
            """
            {"phase": "Pending", "conditions": [{"type": "Ready", "status": "False"}]}\
            """;

    private static final String ENDED =
            """
            {"phase": "%s", "containerStatuses": [
              {"name": "%s", "state": {"terminated": {"exitCode": %d}}}]}\
            """;

    /** As the cluster's DNS, it finds a headless Service only if that selects a pod. */
    private static final String GETENT =
            """
            #!/bin/bash
            echo >>"%1$s/$KVD_ID.lookups"
            get() { '%2$s' --kubeconfig '%3$s' --cache-dir '%1$s/cache' --namespace %4$s get "$@"; }
            name=$(get service "$2" --output 'jsonpath={.spec.selector.*}') &&
                get pods --selector "app.kubernetes.io/name=$name" --output name | grep .
            """;

    /** OpenShift chooses such a user, which no file of the image names. */
    static final List<String> AS_ANY_USER =
            List.of("unshare", "--map-user=1000680000", "--map-group=0");

    private static final Duration SYNC_PERIOD = Duration.ofMillis(200);

    private record Container(String pod, Process process, Map<String, String> variables) {}

    private final ControlPlane kubernetes;
    private final ApiServerClient api;
    private final String namespace;
    private final Path directory;
    private final Path hosts;
    private final PodVolumes volumes;
    private final String network = "127.64." + ThreadLocalRandom.current().nextInt(256) + ".1";

    /** By the pods' UIDs. */
    private final Map<String, Container> containers = new HashMap<>();

    /** The preStop hooks that have begun, by the pods' UIDs. */
    private final Map<String, Process> stopHooks = new HashMap<>();

    /** The UIDs of the pods whose containers do not start again. */
    private final Set<String> lost = new HashSet<>();

    Kubelet(ControlPlane kubernetes, String namespace, Path directory) throws IOException {
        this.kubernetes = kubernetes;
        this.api = kubernetes.newClient();
        this.namespace = namespace;
        this.directory = directory;
        volumes = new PodVolumes(directory, this::get);
        var names = new StringBuilder(address("quorate-0") + " quorate-client\n");
        for (int i = 0; i < 9; i++) {
            String host = "quorate-" + i + ".quorate";
            names.append("%s%d %s %3$s.%s.svc\n".formatted(network, i, host, namespace));
        }
        hosts = Files.writeString(directory.resolve("hosts"), names);
        Path getent = Files.createDirectories(directory.resolve("bin")).resolve("getent");
        Path kubectl = ControlPlane.program("kubectl");
        Files.writeString(
                getent, GETENT.formatted(directory, kubectl, kubernetes.kubeconfig(), namespace));
        Files.setPosixFilePermissions(getent, PosixFilePermissions.fromString("rwx------"));
    }

    PodVolumes volumes() {
        return volumes;
    }

    /** Besides the members, only the pod that saves backups listens. */
    String address(String pod) {
        return network + (pod.matches("quorate-\\d") ? pod.substring(pod.length() - 1) : "9");
    }

    /** Runs a script of the control plane to its end, and the pods meanwhile. */
    ProgramResult await(String script) {
        RunningProgram program = kubernetes.startIn(namespace, script);
        Instant deadline = Instant.now().plusSeconds(450);
        for (boolean goesOn = true; goesOn; ) {
            goesOn = program.isAlive() && Instant.now().isBefore(deadline);
            try {
                syncPods();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
            if (goesOn) Polling.within(SYNC_PERIOD, () -> !program.isAlive());
        }
        return program.awaitEnd(Duration.ofSeconds(1));
    }

    /** As {@code kubectl exec}. */
    ProgramResult exec(String pod, String script) {
        Container its = containers.get(uid(pod));
        return ProgramResult.run("/bin/bash", its.variables, new byte[0], "-ec", script);
    }

    /** The UID of the pod that now runs under this name. */
    String uid(String pod) {
        return containers.entrySet().stream()
                .filter(entry -> entry.getValue().pod.equals(pod))
                .findAny()
                .orElseThrow()
                .getKey();
    }

    /** Ends a member as the loss of its machine does. Only a new pod starts, on an empty volume. */
    void loseMachine(String pod) throws IOException {
        lost.add(uid(pod));
        stop(containers.get(uid(pod)).process);
        Distribution.deleteTree(volumes.claim("data-" + pod));
        setStatus(pod, NOT_READY);
    }

    /** Returns when the pod's preStop hook has decided to wait, or when the pod is gone. */
    void awaitHeldOrGone(String pod, String uid) {
        String script =
                """
                until [[ $(kubectl get pod %s --output jsonpath={.metadata.uid}) != %s ]] ||
                    [[ $(wc --lines <'%s') -ge 2 ]]; do sleep 0.3; done
                """;
        await(script.formatted(pod, uid, directory.resolve(pod + ".lookups"))).expect(0);
    }

    /** What the pods whose names begin like this have printed. */
    String log(String prefix) throws IOException {
        var all = new StringBuilder();
        try (var logs = Files.newDirectoryStream(directory, prefix + "*.log")) {
            for (Path log : logs) all.append(Files.readString(log));
        }
        return all.toString();
    }

    private void syncPods() throws IOException {
        JsonNode pods = get("api/v1/namespaces/%s/pods").get("items");
        Set<String> wanted = pods.valueStream().map(pod -> uid(pod)).collect(Collectors.toSet());
        for (String uid : List.copyOf(containers.keySet())) {
            if (!wanted.contains(uid)) stop(containers.remove(uid).process);
        }
        for (JsonNode pod : pods) {
            if (pod.at("/metadata").has("deletionTimestamp") && pod.at("/spec").has("nodeName")) {
                terminate(pod);
                continue;
            }
            if (lost.contains(uid(pod))) continue;
            if (!containers.containsKey(uid(pod))) {
                if (!volumes.canMount(pod)) continue;
                containers.put(uid(pod), start(pod));
            }
            if (pod.at("/status/phase").asString().equals("Pending")) report(pod);
        }
    }

    /** Runs the pod's preStop hook, and removes the pod when that has ended. */
    private void terminate(JsonNode pod) throws IOException {
        Container container = containers.get(uid(pod));
        if (container != null && container.process.isAlive()) {
            if (!stopHooks.containsKey(uid(pod))) {
                var command = pod.at(STOP_HOOK).valueStream().map(JsonNode::asString).toList();
                stopHooks.put(uid(pod), launch(pod, command, container.variables));
            }
            if (stopHooks.get(uid(pod)).isAlive()) return;
        }
        if (container != null) stop(containers.remove(uid(pod)).process);
        Files.deleteIfExists(directory.resolve(name(pod) + ".lookups"));
        api.delete(podPath(name(pod)) + "?gracePeriodSeconds=0");
    }

    private void report(JsonNode pod) throws IOException {
        Container container = containers.get(uid(pod));
        boolean isJob = pod.at("/spec/restartPolicy").asString().equals("Never");
        if (container.process.isAlive()) {
            if (!isJob && isReady(pod, container.pod)) setStatus(container.pod, READY);
        } else if (isJob) {
            int code = container.process.exitValue();
            String name = pod.at("/spec/containers/0/name").asString();
            setStatus(
                    container.pod, ENDED.formatted(code == 0 ? "Succeeded" : "Failed", name, code));
        } else if (container.process.exitValue() == 1 || lacksCertificate(pod)) {
            // A joining node ends if no member answers yet, or its certificate has not arrived.
            containers.put(uid(pod), start(pod));
        } else {
            throw new AssertionError(container.pod + " ended:\n" + log(container.pod));
        }
    }

    private boolean lacksCertificate(JsonNode pod) throws IOException {
        List<String> lines = log(name(pod) + "." + uid(pod)).lines().toList();
        return !lines.isEmpty() && lines.getLast().contains("/tls");
    }

    private boolean isReady(JsonNode pod, String name) {
        String path = pod.at("/spec/containers/0/readinessProbe/httpGet/path").asString("");
        if (path.isEmpty()) return true;
        try (var body =
                URI.create("http://" + address(name) + ":7301" + path).toURL().openStream()) {
            return body.readAllBytes() != null;
        } catch (IOException notReady) {
            return false;
        }
    }

    private Container start(JsonNode pod) throws IOException {
        String name = name(pod);
        JsonNode container = pod.at("/spec/containers/0");
        // The API server removes a pod without a machine at once, and waits for no hook.
        if (pod.at(STOP_HOOK).isArray() && !pod.at("/spec").has("nodeName")) bind(name);
        Map<String, Path> mounts = volumes.mount(pod);
        Map<String, String> variables = variablesOfImage(container.get("image").asString(), name);
        variables.replaceAll((_, value) -> expand(value, Map.of(), mounts));
        var fields =
                Map.of(
                        "metadata.name", name,
                        "metadata.namespace", namespace,
                        "metadata.labels['topology.kubernetes.io/zone']", zone(name));
        for (JsonNode variable : container.get("env")) {
            String field = variable.at("/valueFrom/fieldRef/fieldPath").asString("");
            String value =
                    field.isEmpty() ? variable.path("value").asString("") : fields.get(field);
            variables.put(variable.get("name").asString(), expand(value, variables, mounts));
        }
        // env finds the program by the pod's PATH, not by that of this JVM.
        List<String> command = new ArrayList<>(List.of("env"));
        if (!pod.at("/spec/securityContext").has("runAsUser")) command.addAll(AS_ANY_USER);
        for (JsonNode word : container.get("command")) {
            command.add(
                    expand(word.asString(), variables, mounts).replace("0.0.0.0", address(name)));
        }
        return new Container(name, launch(pod, command, variables), variables);
    }

    private Process launch(JsonNode pod, List<String> command, Map<String, String> variables)
            throws IOException {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        Path log = directory.resolve(name(pod) + "." + uid(pod) + ".log");
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().clear();
        builder.environment().putAll(variables);
        Process process = builder.start();
        Orphans.watch(process);
        return process;
    }

    private void bind(String pod) {
        String binding = "{\"metadata\": {\"name\": \"%s\"}, \"target\": {\"name\": \"machine\"}}";
        api.post(podPath(pod) + "/binding", binding.formatted(pod));
    }

    /** Only one pod knows its zone, so that both cases occur. */
    private static String zone(String pod) {
        return pod.equals("quorate-0") ? "zone-a" : "";
    }

    private Map<String, String> variablesOfImage(String image, String pod) {
        Path home =
                image.endsWith(":0.4.0")
                        ? ReleasedDistribution.home(ReleasedDistribution.FOURTH)
                        : Distribution.home();
        String java = "-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + hosts;
        return new HashMap<>(
                Map.of(
                        "PATH", home + "/bin:" + directory + "/bin:/usr/bin:/bin",
                        "KVD_JAVA_OPTS", java + " -XX:CompilerThreadPriority=0",
                        "KVCTL_JAVA_OPTS", java,
                        "KVD_DATA_DIR", "/var/lib/quorate",
                        "KVD_CLIENT_LISTEN", address(pod) + ":7101",
                        "KVD_PEER_LISTEN", address(pod) + ":7201",
                        "KVD_HTTP_LISTEN", address(pod) + ":7301"));
    }

    /** Kubernetes replaces $(NAME) only if NAME comes earlier. */
    private static String expand(String text, Map<String, String> known, Map<String, Path> mounts) {
        for (var mount : mounts.entrySet()) {
            text = text.replace(mount.getKey(), mount.getValue().toString());
        }
        for (var variable : known.entrySet()) {
            text = text.replace("$(" + variable.getKey() + ")", variable.getValue());
        }
        return text;
    }

    private static String uid(JsonNode pod) {
        return pod.at("/metadata/uid").asString();
    }

    private static String name(JsonNode pod) {
        return pod.at("/metadata/name").asString();
    }

    private String podPath(String pod) {
        return "api/v1/namespaces/" + namespace + "/pods/" + pod;
    }

    private JsonNode get(String path) {
        return api.get(path.formatted(namespace));
    }

    private void setStatus(String pod, String status) {
        api.patch(podPath(pod) + "/status", "{\"status\":" + status + "}");
    }

    private static void stop(Process process) {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() {
        stopHooks.values().forEach(Kubelet::stop);
        containers.values().forEach(container -> stop(container.process));
        api.close();
    }
}
