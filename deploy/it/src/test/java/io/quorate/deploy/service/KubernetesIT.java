package io.quorate.deploy.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.SystemCommands;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the chart and the manifests from it, without an API server. */
class KubernetesIT {

    private static final Path DEPLOY = Distribution.home().getParent().getParent();
    private static final Path FILE = DEPLOY.resolve("kubernetes/quorate.yaml");
    private static final String CHART = DEPLOY.resolve("helm/quorate").toString();

    private final Manifests manifests = Manifests.of(FILE);
    private final StatefulSet set = manifests.all(StatefulSet.class).getFirst();
    private final Container kvd = set.getSpec().getTemplate().getSpec().getContainers().getFirst();

    @ParameterizedTest
    @CsvSource({
        "replicas: 3, replica: 3",
        "replicas: 3, replicas: three",
        "periodSeconds: 2, periodSecond: 2",
        "readOnlyRootFilesystem, readOnlyRootFileSystem",
        "maxUnavailable: 1, maxUnavailabel: 1",
        "kind: StatefulSet, kind: StatefullSet",
        "serviceName: quorate, replicas: 3",
    })
    void aTypoIsFound(String right, String wrong) throws IOException {
        String yaml = Files.readString(FILE);
        assertTrue(yaml.contains(right), right);
        String slipped = yaml.replaceFirst(right, wrong);
        assertThrows(RuntimeException.class, () -> Manifests.parse(slipped));
    }

    @Test
    void thePodsAreThoseThatAllElseSelects() {
        Map<String, String> labels = set.getSpec().getTemplate().getMetadata().getLabels();
        assertEquals(labels, set.getSpec().getSelector().getMatchLabels());
        for (Service service : manifests.all(Service.class)) {
            assertEquals(labels, service.getSpec().getSelector());
        }
        for (PodDisruptionBudget budget : manifests.all(PodDisruptionBudget.class)) {
            assertEquals(labels, budget.getSpec().getSelector().getMatchLabels());
            assertEquals(1, budget.getSpec().getMaxUnavailable().getIntVal());
        }
    }

    @Test
    void theHeadlessServiceNamesPodsThatAreNotReady() {
        Service headless = manifests.all(Service.class).getFirst();
        assertEquals("None", headless.getSpec().getClusterIP());
        assertEquals(headless.getMetadata().getName(), set.getSpec().getServiceName());
        assertEquals(true, headless.getSpec().getPublishNotReadyAddresses());
    }

    @Test
    void theManifestsAreGeneratedFromTheChart(@TempDir Path fresh) throws IOException {
        RequiredTools.findFromConda("helm");
        SystemCommands.run(DEPLOY.resolve("helm/manifests.sh").toString(), fresh.toString());
        for (String file : List.of("quorate.yaml", "tls/quorate.yaml")) {
            assertEquals(
                    Files.readString(fresh.resolve(file)),
                    Files.readString(DEPLOY.resolve("kubernetes").resolve(file)),
                    "run deploy/helm/manifests.sh");
        }
    }

    @Test
    void theChartPassesLint() {
        SystemCommands.run(helm("lint", "--strict", CHART, "--set", KubernetesChartIT.EVERYTHING));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    size=10                              | size
                    size=1                               | at least initialSize
                    replicas=5                           | replicas
                    storage.size=20GB                    | storage
                    users.enabled=true                   | needs tls.enabled
                    users.grants.shop={read}             | needs users.enabled
                    memberIds.other-1=other-1-b          | no pod has the name other-1
                    memberIds.quorate-1=quorate-2        | must begin with quorate-1-
                    env.KVD_INITIAL_CLUSTER=a            | the chart sets KVD_INITIAL_CLUSTER
                    clusterName=a/b                      | clusterName
                    backup.every=daily                   | every
                    backup.s3.url=s3://bucket            | both url and secret
                    """)
    void aWrongValueIsRefused(String value, String message) {
        String said = SystemCommands.fails(helm("template", "quorate", CHART, "--set", value));
        assertTrue(said.substring(said.indexOf("Error: ")).contains(message), said);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ClusterIssuer", "AWSPCAClusterIssuer"})
    void anIssuerOfAllNamespacesNeedsAClusterName(String kind) {
        String values = "tls.enabled=true,tls.issuerRef.name=company,tls.issuerRef.kind=" + kind;
        String said = SystemCommands.fails(helm("template", "shop", CHART, "--set", values));
        assertTrue(said.contains("must keep its name: set clusterName=shop,"), said);

        List<JsonNode> objects = render(values + ",clusterName=prod");
        assertEquals(
                List.of("node/quorate-0", "node/quorate-1", "node/quorate-2", "user/root"),
                found(objects, "uris")
                        .map(uris -> uris.get(0).asString().replace("quorate://prod/", ""))
                        .toList());
        assertEquals(List.of("prod"), variable(objects, "KVD_CLUSTER_NAME"));
    }

    @Test
    void argoCdKeepsWhatHelmKeeps() {
        List<String> kept =
                found(render(KubernetesChartIT.EVERYTHING), "annotations")
                        .filter(its -> its.has("helm.sh/resource-policy"))
                        .map(its -> its.path("argocd.argoproj.io/sync-options").asString(""))
                        .toList();
        assertEquals(Collections.nCopies(2, "Prune=false,Delete=false"), kept);
    }

    /** The pods are those of the members, the backups, and three Jobs. */
    @ParameterizedTest
    @CsvSource({
        "openshift=false, 7101 7101 7101",
        "openshift=true, - - -",
        "podSecurityContext.fsGroup=0, 7101 7101 0"
    })
    void allPodsHaveTheChosenUserAndGroups(String value, String ids) {
        List<String> chosen =
                found(render(KubernetesChartIT.EVERYTHING + "," + value), "securityContext")
                        .filter(its -> its.has("runAsNonRoot"))
                        .map(its ->
                                Stream.of("runAsUser", "runAsGroup", "fsGroup")
                                        .map(field -> its.path(field).asString("-"))
                                        .collect(Collectors.joining(" ")))
                        .toList();
        assertEquals(Collections.nCopies(5, ids), chosen);
    }

    /** The image's working directory is closed to other users, unless a volume covers it. */
    @Test
    void anyUserCanEnterTheWorkingDirectories() {
        for (JsonNode all : found(render(KubernetesChartIT.EVERYTHING), "containers").toList()) {
            boolean isCovered = all.findValuesAsString("mountPath").contains("/var/lib/quorate");
            String directory = all.at("/0/workingDir").asString("");
            assertEquals(isCovered ? "" : "/", directory, all.at("/0/name").asString());
        }
    }

    @Test
    void theBackupsAloneGetTheServiceAccountForS3() {
        String values = "backup.enabled=true,backup.s3.url=s3://b,backup.s3.serviceAccount=role";
        assertEquals(
                List.of("backup"),
                found(render(values), "spec")
                        .map(spec -> spec.at("/template/spec"))
                        .filter(pod -> pod.path("serviceAccountName").asString("").equals("role"))
                        .map(pod -> pod.at("/containers/0/name").asString())
                        .toList());
    }

    /** An upgrade with {@code --reuse-values} has none of the newer values. */
    @Test
    void theValuesOfTheChart040AreEnough() {
        String missing =
                "clusterName=null,forceUpgrade=null,openshift=null,podSecurityContext=null";
        assertEquals(render("tls.enabled=true"), render("tls.enabled=true," + missing));
    }

    @Test
    void nullRemovesTheIssuerAndTheMemberIds() {
        String removed = "tls.issuerRef=null,memberIds=null";
        assertEquals(render("tls.enabled=true"), render("tls.enabled=true," + removed));
    }

    private static List<JsonNode> render(String values) {
        String yaml =
                ProgramResult.run(helm().getFirst(), "template", "quorate", CHART, "--set", values)
                        .expect(0)
                        .text();
        List<JsonNode> objects = new ArrayList<>();
        for (Object document : new Load(LoadSettings.builder().build()).loadAllFromString(yaml)) {
            objects.add(JsonMapper.shared().valueToTree(document));
        }
        return objects;
    }

    private static Stream<JsonNode> found(List<JsonNode> objects, String field) {
        return objects.stream().flatMap(object -> object.findValues(field).stream());
    }

    private static List<String> variable(List<JsonNode> objects, String name) {
        return found(objects, "env")
                .flatMap(JsonNode::valueStream)
                .filter(variable -> variable.get("name").asString().equals(name))
                .map(variable -> variable.get("value").asString())
                .toList();
    }

    private static List<String> helm(String... arguments) {
        String helm = RequiredTools.findFromConda("helm").toString();
        return Stream.concat(Stream.of(helm), Stream.of(arguments)).toList();
    }

    @Test
    void portsAndPathsAreTheImages() throws IOException {
        String dockerfile = Files.readString(DEPLOY.resolve("Dockerfile"));
        Map<String, Integer> ports =
                kvd.getPorts().stream()
                        .collect(
                                Collectors.toMap(
                                        ContainerPort::getName, ContainerPort::getContainerPort));
        assertTrue(dockerfile.contains("KVD_CLIENT_LISTEN=0.0.0.0:" + ports.get("clients")));
        assertTrue(dockerfile.contains("KVD_PEER_LISTEN=0.0.0.0:" + ports.get("peers")));
        assertTrue(dockerfile.contains("KVD_HTTP_LISTEN=0.0.0.0:" + ports.get("http")));
        for (Service service : manifests.all(Service.class)) {
            for (var port : service.getSpec().getPorts()) {
                assertEquals(ports.get(port.getTargetPort().getStrVal()), port.getPort());
            }
        }
        Stream.of(kvd.getStartupProbe(), kvd.getLivenessProbe(), kvd.getReadinessProbe())
                .map(Probe::getHttpGet)
                .forEach(get -> assertEquals("http", get.getPort().getStrVal()));
        String data = kvd.getVolumeMounts().getFirst().getMountPath();
        assertTrue(dockerfile.contains("VOLUME " + data));
        assertEquals(
                kvd.getVolumeMounts().getFirst().getName(),
                set.getSpec().getVolumeClaimTemplates().getFirst().getMetadata().getName());
        long user = set.getSpec().getTemplate().getSpec().getSecurityContext().getRunAsUser();
        assertTrue(dockerfile.contains("--uid " + user), "who owns the volume");
    }
}
