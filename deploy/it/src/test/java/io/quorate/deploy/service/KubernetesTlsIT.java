package io.quorate.deploy.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.SystemCommands;

import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What kustomize makes of the files for TLS: each pod finds a certificate with all its names. */
class KubernetesTlsIT {

    private static final String CERT_MANAGER = "apiVersion: cert-manager.io/";

    private final String yaml =
            SystemCommands.run(
                    ControlPlane.program("kubectl").toString(),
                    "kustomize",
                    "--load-restrictor=LoadRestrictionsNone",
                    Distribution.project().resolve("deploy/kubernetes/tls").toString());
    private final Map<Boolean, List<String>> byCertManager =
            Stream.of(yaml.split("(?m)^---\n"))
                    .collect(Collectors.partitioningBy(text -> text.startsWith(CERT_MANAGER)));
    private final StatefulSet set =
            Manifests.parse(String.join("---\n", byCertManager.get(false)))
                    .all(StatefulSet.class)
                    .getFirst();
    private final PodSpec pod = set.getSpec().getTemplate().getSpec();
    private final Container kvd = pod.getContainers().getFirst();

    @Test
    void eachPodFindsItsCertificateAndThatOfRoot() {
        for (int i = 0; i < set.getSpec().getReplicas(); i++) {
            String id = "quorate-" + i;
            Map<String, String> variables = variables(id);
            JsonNode own = certificateAt(variables.get("KVD_TLS_DIR"));
            assertEquals(List.of("quorate://quorate/node/" + id), texts(own, "uris"));
            assertTrue(texts(own, "usages").containsAll(List.of("server auth", "client auth")));
            List<String> dialled =
                    Stream.of(
                                    variables.get("KVD_ADVERTISE_CLIENT"),
                                    variables.get("KVCTL_ENDPOINTS").split(",", -1)[i],
                                    "quorate-client:7101")
                            .map(address -> address.replace(":7101", ""))
                            .toList();
            assertTrue(texts(own, "dnsNames").containsAll(dialled), dialled::toString);
            JsonNode root = certificateAt(variables.get("KVCTL_TLS_DIR"));
            assertEquals(List.of("quorate://quorate/user/root"), texts(root, "uris"));
        }
    }

    /** Kubernetes replaces $(NAME) only if NAME comes earlier. */
    private Map<String, String> variables(String id) {
        var fields = Map.of("metadata.name", id, "metadata.namespace", "default");
        Map<String, String> all = new HashMap<>();
        for (EnvVar variable : kvd.getEnv()) {
            String value =
                    variable.getValueFrom() == null
                            ? variable.getValue()
                            : fields.get(variable.getValueFrom().getFieldRef().getFieldPath());
            for (var earlier : all.entrySet()) {
                value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
            }
            all.put(variable.getName(), value);
        }
        return all;
    }

    /** The specification of the certificate whose three files lie in a directory of the pod. */
    private JsonNode certificateAt(String directory) {
        VolumeMount mount = kvd.getVolumeMounts().getLast();
        assertEquals(pod.getVolumes().getFirst().getName(), mount.getName());
        assertNull(mount.getSubPath(), "Kubernetes would never update it");
        assertNull(mount.getSubPathExpr());
        Map<String, String> sources = new HashMap<>();
        for (var source : pod.getVolumes().getFirst().getProjected().getSources()) {
            for (var item : source.getSecret().getItems()) {
                sources.put(
                        mount.getMountPath() + "/" + item.getPath(),
                        source.getSecret().getName() + "/" + item.getKey());
            }
        }
        String secret = sources.get(directory + "/tls.crt").replace("/tls.crt", "");
        for (String file : List.of("/tls.key", "/ca.crt")) {
            assertEquals(secret + file, sources.get(directory + file));
        }
        return byCertManager.get(true).stream()
                .map(text -> new Load(LoadSettings.builder().build()).loadFromString(text))
                .map(object -> JsonMapper.shared().<JsonNode>valueToTree(object).get("spec"))
                .filter(spec -> spec.path("secretName").asString("").equals(secret))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> texts(JsonNode spec, String field) {
        return spec.get(field).valueStream().map(JsonNode::asString).toList();
    }
}
