package io.quorate.deploy.service;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.RunningProgram;
import io.quorate.testkit.process.Orphans;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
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
final class Kubelet implements AutoCloseable {

    private static final String READY =
            """
            {"phase": "Running", "conditions": [{"type": "Ready", "status": "True",
              "lastTransitionTime": "2026-01-01T00:00:00Z"}]}""";

    private record Container(String pod, Process process, Map<String, String> variables) {}

    private final ControlPlane kubernetes;
    private final String namespace;
    private final Path directory;
    private final Path hosts;
    private final PodVolumes volumes;
    private final String network = "127.64." + ThreadLocalRandom.current().nextInt(256) + ".1";

    /** By the pods' UIDs. */
    private final Map<String, Container> containers = new HashMap<>();

    Kubelet(ControlPlane kubernetes, String namespace, Path directory) throws IOException {
        this.kubernetes = kubernetes;
        this.namespace = namespace;
        this.directory = directory;
        volumes = new PodVolumes(directory, this::get);
        var names = new StringBuilder(address("quorate-0") + " quorate-client\n");
        for (int i = 0; i < 9; i++) {
            String host = "quorate-" + i + ".quorate";
            names.append("%s%d %s %3$s.%s.svc\n".formatted(network, i, host, namespace));
        }
        hosts = Files.writeString(directory.resolve("hosts"), names);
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
        RunningProgram program = kubernetes.start(script);
        Instant deadline = Instant.now().plusSeconds(240);
        for (boolean goesOn = true; goesOn; ) {
            goesOn = program.isAlive() && Instant.now().isBefore(deadline);
            try {
                syncPods();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
            if (goesOn) Polling.sleep(Duration.ofMillis(300));
        }
        return program.awaitEnd(Duration.ofSeconds(1));
    }

    /** As {@code kubectl exec}. */
    ProgramResult exec(String pod, String script) {
        Container its =
                containers.values().stream().filter(c -> c.pod.equals(pod)).findAny().orElseThrow();
        return ProgramResult.run("/bin/bash", its.variables, new byte[0], "-ec", script);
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
        Set<String> wanted = pods.valueStream().map(Kubelet::uid).collect(Collectors.toSet());
        for (String uid : List.copyOf(containers.keySet())) {
            if (!wanted.contains(uid)) stop(containers.remove(uid).process);
        }
        for (JsonNode pod : pods) {
            if (!containers.containsKey(uid(pod))) containers.put(uid(pod), start(pod));
            if (pod.at("/status/phase").asString().equals("Pending")) report(pod);
        }
    }

    private void report(JsonNode pod) throws IOException {
        Container container = containers.get(uid(pod));
        boolean isJob = pod.at("/spec/restartPolicy").asString().equals("Never");
        if (container.process.isAlive()) {
            if (!isJob && isReady(pod, container.pod)) setStatus(container.pod, READY);
        } else if (isJob) {
            String phase = container.process.exitValue() == 0 ? "Succeeded" : "Failed";
            setStatus(container.pod, "{\"phase\": \"" + phase + "\"}");
        } else if (container.process.exitValue() == 1) {
            // A joining node ends if no member answers yet.
            containers.put(uid(pod), start(pod));
        } else {
            throw new AssertionError(container.pod + " ended:\n" + log(container.pod));
        }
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
        String name = pod.at("/metadata/name").asString();
        JsonNode container = pod.at("/spec/containers/0");
        Map<String, Path> mounts = volumes.mount(pod);
        Map<String, String> variables = variablesOfImage(name);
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
        for (JsonNode word : container.get("command")) {
            command.add(
                    expand(word.asString(), variables, mounts).replace("0.0.0.0", address(name)));
        }
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.redirectOutput(directory.resolve(name + "." + uid(pod) + ".log").toFile());
        builder.environment().clear();
        builder.environment().putAll(variables);
        Process process = builder.start();
        Orphans.watch(process);
        return new Container(name, process, variables);
    }

    /** Only one pod knows its zone, so that both cases occur. */
    private static String zone(String pod) {
        return pod.equals("quorate-0") ? "zone-a" : "";
    }

    private Map<String, String> variablesOfImage(String pod) {
        String java = "-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + hosts;
        return new HashMap<>(
                Map.of(
                        "PATH", Distribution.home().resolve("bin") + ":/usr/bin:/bin",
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

    private JsonNode get(String path) {
        return JsonMapper.shared().readTree(curl(path, "").expect(0).text());
    }

    private void setStatus(String pod, String status) {
        String patch = "-X PATCH -H 'Content-Type: application/merge-patch+json' --data ";
        curl(
                        "api/v1/namespaces/%s/pods/" + pod + "/status",
                        patch + "'{\"status\":" + status + "}'")
                .expect(0);
    }

    private ProgramResult curl(String path, String options) {
        String url = "$SERVER/" + path.formatted(namespace);
        return kubernetes
                .start("curl -sS -H \"Authorization: Bearer $TOKEN\" " + options + " " + url)
                .awaitEnd();
    }

    private static void stop(Process process) {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() {
        containers.values().forEach(container -> stop(container.process));
    }
}
