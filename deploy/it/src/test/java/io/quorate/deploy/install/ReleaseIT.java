package io.quorate.deploy.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.boot.config.KvdVersion;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.FileTree;
import io.quorate.deploy.harness.OutsideProject;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.SystemCommands;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;

/**
 * {@code release.sh} packs this build, in a tree of links to it. Small files stand in for the
 * archive, and for those jars of sources and javadoc that this build has not made.
 */
@Timeout(240)
final class ReleaseIT {

    private static final String VERSION = KvdVersion.current();
    private static final String SIGNER = "release@example.org";
    private static final List<String> JARS = List.of(".jar", "-sources.jar", "-javadoc.jar");
    private static final List<String> SOURCES_OF_THE_SITE =
            List.of(
                    "deploy/site.sh",
                    "deploy/build/site_hooks.py",
                    "deploy/bench/README.md",
                    "docs",
                    "proto/src",
                    "server/simulator/src",
                    "LICENSE",
                    "README.md",
                    "ARCHITECTURE.md",
                    "CHANGELOG.md",
                    "CONTRIBUTING.md",
                    "RELEASING.md",
                    "SECURITY.md");
    private static final String PUBLISHER =
            """
            # Who publishes it.
            url = https://example.org/quorate?a=1&b=2
            scm.url=https://example.org/quorate/source
            scm.connection=scm:git:https://example.org/quorate.git
            scm.developerConnection=scm:git:ssh://example.org/quorate.git
            developer.1.name=Build & <Release>
            developer.1.email=release@example.org
            developer.2.name=Support
            developer.2.email=support@example.org
            """;

    @TempDir private Path tree;

    private Path out;
    private Path keys;

    @BeforeEach
    void linkTheBuild() throws IOException {
        out = tree.resolve("deploy/target/release");
        keys = Files.createDirectory(tree.resolve("keys"));
        link("deploy/release.sh");
        link("deploy/release-maven.sh");
        link("deploy/target/quorate");
        Files.writeString(tree.resolve("deploy/target/quorate-" + VERSION + "-any.tar.gz"), "tar");
        for (Map.Entry<String, String> each : OutsideProject.ARTIFACTS.entrySet()) {
            link(each.getKey() + "/pom.xml");
            if (each.getKey().equals(".")) continue;
            for (String end : JARS) {
                String jar = each.getKey() + "/target/" + each.getValue() + "-" + VERSION + end;
                if (Files.exists(Distribution.project().resolve(jar))) link(jar);
                else if (!end.equals(".jar")) Files.writeString(tree.resolve(jar), jar);
            }
        }
    }

    private void link(String file) throws IOException {
        Files.createDirectories(tree.resolve(file).getParent());
        Files.createSymbolicLink(tree.resolve(file), Distribution.project().resolve(file));
    }

    /** A command that knows no keys but those of this test. */
    private List<String> command(String... words) {
        String jdk = "JAVA_HOME=" + System.getProperty("java.home");
        return Stream.concat(Stream.of("env", "GNUPGHOME=" + keys, jdk), Stream.of(words)).toList();
    }

    private List<String> release(String... options) {
        var all = new ArrayList<>(command(tree + "/deploy/release.sh", "--no-build", "--no-image"));
        if (Files.notExists(tree.resolve("deploy/site.sh"))) all.add("--no-site");
        all.addAll(List.of(options));
        return all;
    }

    private String publisher(String text) throws IOException {
        return Files.writeString(tree.resolve("publisher.properties"), text).toString();
    }

    @Test
    void theBundleMeetsTheRulesOfMavenCentral() throws Exception {
        RequiredTools.find("gpg", "gpg gpg-agent");
        try {
            SystemCommands.run(
                    command(
                            "gpg",
                            "--batch",
                            "--passphrase=",
                            "--quick-gen-key",
                            SIGNER,
                            "ed25519"));
            String file = publisher(PUBLISHER);
            String refused = SystemCommands.fails(release("--no-chart", "--sign", "0123ABCD"));
            assertTrue(refused.contains("gpg cannot sign with the key 0123ABCD"), refused);
            String said =
                    SystemCommands.run(
                            release("--no-chart", "--publisher", file, "--sign", SIGNER));
            assertFalse(said.contains("not fit"), said);
            Path unpacked = unpack(out.resolve("quorate-" + VERSION + "-central.zip"));
            Set<String> expected = new TreeSet<>();
            for (String artifact : OutsideProject.ARTIFACTS.values()) {
                String stem = stem(artifact);
                assertPom(unpacked, artifact);
                List<String> ends = new ArrayList<>(List.of(".pom"));
                if (!artifact.equals("quorate")) ends.addAll(JARS);
                for (String end : ends) {
                    assertSummedAndSigned(unpacked.resolve(stem + end));
                    for (String beside : List.of("", ".md5", ".sha1", ".asc"))
                        expected.add(stem + end + beside);
                }
            }
            Set<String> found = new TreeSet<>(FileTree.of(unpacked).files().keySet());
            found.removeIf(name -> Files.isDirectory(unpacked.resolve(name)));
            assertEquals(expected, found);
        } finally {
            SystemCommands.run(command("gpgconf", "--kill", "gpg-agent"));
        }
    }

    private static String stem(String artifact) {
        return "io/quorate/" + artifact + "/" + VERSION + "/" + artifact + "-" + VERSION;
    }

    private Path unpack(Path bundle) throws IOException {
        Path into = tree.resolve("unpacked");
        try (FileSystem zip = FileSystems.newFileSystem(bundle);
                Stream<Path> all = Files.walk(zip.getPath("/"))) {
            for (Path each : all.toList()) Files.copy(each, Path.of(into + each.toString()));
        }
        return into;
    }

    private void assertSummedAndSigned(Path file) throws Exception {
        for (String sum : List.of("md5", "sha1")) {
            byte[] digest = MessageDigest.getInstance(sum).digest(Files.readAllBytes(file));
            assertEquals(
                    HexFormat.of().formatHex(digest), Files.readString(Path.of(file + "." + sum)));
        }
        SystemCommands.run(command("gpg", "--batch", "--verify", file + ".asc", file.toString()));
    }

    private static void assertPom(Path repository, String artifact) throws Exception {
        Document pom = pom(repository, artifact);
        assertEquals(artifact, text(pom, "artifactId"));
        assertNotEquals("", text(pom, "name"), artifact);
        assertNotEquals("", text(pom, "description"), artifact);
        assertEquals("https://example.org/quorate?a=1&b=2", text(pom, "url"));
        assertEquals("https://example.org/quorate/source", text(pom, "scm/url"));
        assertEquals("scm:git:https://example.org/quorate.git", text(pom, "scm/connection"));
        assertEquals("scm:git:ssh://example.org/quorate.git", text(pom, "scm/developerConnection"));
        assertEquals("Build & <Release>", text(pom, "developers/developer[1]/name"));
        assertEquals("support@example.org", text(pom, "developers/developer[2]/email"));
        String parent = text(pom, "parent/artifactId");
        Document root = parent.isEmpty() ? pom : pom(repository, parent);
        assertEquals("Apache-2.0", text(root, "licenses/license/name"));
        assertNotEquals("", text(root, "licenses/license/url"));
    }

    private static Document pom(Path repository, String artifact) throws Exception {
        return DocumentBuilderFactory.newDefaultInstance()
                .newDocumentBuilder()
                .parse(repository.resolve(stem(artifact) + ".pom").toFile());
    }

    private static String text(Document pom, String path) throws Exception {
        return XPathFactory.newDefaultInstance().newXPath().evaluate("/project/" + path, pom);
    }

    @Test
    void aReleaseWithoutAPublisherHasTheChartAndTheSiteAndSaysWhatCentralLacks()
            throws IOException {
        RequiredTools.findFromConda("helm");
        FileTree.copy(Distribution.project().resolve("deploy/helm"), tree.resolve("deploy/helm"));
        RequiredTools.find("mkdocs", "mkdocs mkdocs-material");
        for (String source : SOURCES_OF_THE_SITE) link(source);

        String said = SystemCommands.run(release());

        String lack = "not fit for Maven Central, which needs: --publisher FILE --sign KEY";
        assertTrue(said.endsWith(lack), said);
        assertFalse(Files.exists(out.resolve("quorate-" + VERSION + "-central.zip")));
        assertEquals(
                Files.readString(tree.resolve("proto/pom.xml")),
                Files.readString(out.resolve("maven/" + stem("quorate-proto") + ".pom")));
        String chart = "quorate-" + VERSION + ".tgz";
        String shown = SystemCommands.run("helm", "show", "chart", out + "/" + chart);
        assertTrue(shown.contains("appVersion: " + VERSION), shown);
        String manual = "quorate-" + VERSION + "-manual";
        String pages =
                SystemCommands.run("tar", "--list", "--file", out + "/" + manual + ".tar.gz");
        for (String page : List.of("index.html", "docs/concepts.html", "search/search_index.json"))
            assertTrue(pages.lines().anyMatch((manual + "/" + page)::equals), page);
        String checked =
                SystemCommands.run("env", "--chdir=" + out, "sha256sum", "-c", "SHA256SUMS");
        assertTrue(checked.contains(chart + ": OK"), checked);
    }

    @Test
    void wrongInputIsRefusedWithItsReason() throws IOException {
        assertRefused("Usage:", "--publish");
        assertRefused("Usage:", "--sign");
        assertRefused("cannot read", "--publisher", tree + "/missing");
        Map<String, String> wrong =
                Map.of(
                        "set url to",
                        "",
                        "set scm.connection to",
                        PUBLISHER.replace("scm:git:https", "https"),
                        "set developer.1.name to",
                        PUBLISHER.replace("developer.1", "developer.3"),
                        "set developer.2.email to",
                        PUBLISHER.replace("support@", "support "),
                        "unknown: licence",
                        PUBLISHER + "licence=MIT",
                        "url is set twice",
                        PUBLISHER + "url=https://example.org",
                        "not NAME=VALUE",
                        PUBLISHER + "words",
                        "has a placeholder",
                        PUBLISHER.replace("Support", "${name}"));
        for (Map.Entry<String, String> each : wrong.entrySet())
            assertRefused(each.getKey(), "--publisher", publisher(each.getValue()));
        assertFalse(Files.exists(out));

        Files.delete(tree.resolve("proto/target/quorate-proto-" + VERSION + "-javadoc.jar"));
        assertRefused("-javadoc.jar is missing");
    }

    private void assertRefused(String words, String... options) {
        List<String> command = release("--no-chart");
        command.addAll(List.of(options));
        String said = SystemCommands.fails(command);
        assertTrue(said.contains(words), said);
    }
}
