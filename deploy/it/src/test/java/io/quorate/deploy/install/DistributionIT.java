package io.quorate.deploy.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Bytes;
import io.quorate.client.RangeQuery;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.deploy.harness.RunsAlone;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.testkit.process.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The folder and the archive that a user gets. */
@Timeout(60)
@RunsAlone
class DistributionIT {

    /** The playgrounds keep their data here, and not in /tmp. */
    private static final Path PLAYGROUNDS = Distribution.freshDirectory("playgrounds");

    private static final Duration QUICK = Duration.ofMillis(400);

    @Test
    void kvctlAnswersInAMoment() {
        Duration best =
                Stream.generate(() -> ProgramResult.run("kvctl", "version"))
                        .limit(8)
                        .peek(kvctl -> assertEquals(0, kvctl.exitCode(), kvctl::toString))
                        .map(ProgramResult::took)
                        .min(Duration::compareTo)
                        .orElseThrow();
        assertTrue(best.compareTo(QUICK) < 0, () -> "kvctl version took " + best);
    }

    @Test
    void theProgramsNameTheirCommitBesideTheLineThatScriptsParse() throws IOException {
        Path file = Distribution.home().resolve("lib/commit");
        String note = Files.exists(file) ? "commit " + Files.readString(file) : "";
        for (String program : List.of("kvd", "kvctl")) {
            Process process =
                    new ProcessBuilder(Distribution.program(program).toString(), "--version")
                            .start();
            String line = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertTrue(line.matches(program + " \\d+\\.\\d+\\.\\d+\n"), line);
            assertEquals(note, new String(process.getErrorStream().readAllBytes(), UTF_8));
        }
    }

    /** With -Xshare:on a JVM ends if it cannot use its class archive. */
    @Test
    void anUnpackedArchiveRunsFromAnywhereAndKeepsItsQuickStart()
            throws IOException, InterruptedException {
        Path elsewhere = Distribution.freshDirectory("distribution").resolve("with a space");
        Files.createDirectory(elsewhere);
        int tar =
                new ProcessBuilder(
                                "tar",
                                "-xzf",
                                Distribution.archive().toString(),
                                "-C",
                                elsewhere.toString())
                        .inheritIO()
                        .start()
                        .waitFor();
        assertEquals(0, tar);
        Path link;
        try (var unpacked = Files.list(elsewhere)) {
            Path kvctl = unpacked.findFirst().orElseThrow().resolve("bin/kvctl");
            link = Files.createSymbolicLink(elsewhere.resolve("a-link"), kvctl);
        }
        for (String program : List.of("kvctl", "kvd")) {
            Path target = link.toRealPath().resolveSibling(program);
            Files.delete(link);
            Files.createSymbolicLink(link, target);
            var process = new ProcessBuilder(link.toString(), "--version");
            process.environment().put("KVCTL_JAVA_OPTS", "-Xshare:on");
            process.environment().put("KVD_JAVA_OPTS", "-Xshare:on");
            assertEquals(0, process.inheritIO().start().waitFor(), program);
        }
    }

    /** The service and the image run as another user. A JVM ignores an unreadable class archive. */
    @Test
    void everyUserCanReadEveryFile() throws IOException {
        try (var files = Files.walk(Distribution.home())) {
            for (Path file : files.toList()) {
                assertTrue(
                        Files.getPosixFilePermissions(file)
                                .contains(PosixFilePermission.OTHERS_READ),
                        file::toString);
            }
        }
    }

    @Test
    void kvctlDoesNotCarryTheServer() throws IOException {
        try (var jar = new JarFile(Distribution.home().resolve("lib/kvctl.jar").toFile())) {
            String classPath = jar.getManifest().getMainAttributes().getValue("Class-Path");
            for (String server : List.of("rocksdb", "logback", "micrometer", "quorate-server")) {
                assertTrue(!classPath.contains(server), classPath);
            }
        }
    }

    @Test
    void everythingThatTheReadmeLinksToIsThere() throws IOException {
        Path home = Distribution.home();
        List<Path> pages =
                Pattern.compile("]\\(((?!http)[\\w./-]+)")
                        .matcher(Files.readString(home.resolve("README.md")))
                        .results()
                        .map(link -> home.resolve(link.group(1)))
                        .toList();
        assertTrue(pages.size() > 10, () -> "only " + pages);
        for (Path page : pages) assertTrue(Files.exists(page), page::toString);
    }

    @Test
    void everyScriptThatTheReadmeNamesIsThere() throws IOException {
        Path home = Distribution.home();
        List<Path> scripts =
                Pattern.compile("[\\w./-]+\\.sh\\b|\\.ci/run")
                        .matcher(Files.readString(home.resolve("README.md")))
                        .results()
                        .map(script -> home.resolve(script.group()))
                        .toList();
        assertTrue(scripts.contains(home.resolve("bin/playground.sh")), scripts::toString);
        for (Path script : scripts) assertTrue(Files.isExecutable(script), script::toString);
    }

    @Test
    void theNoticesAndTheSbomNameEveryLibrary() throws Exception {
        String notices = Files.readString(Distribution.home().resolve("THIRD-PARTY-NOTICES.txt"));
        String sbom = Files.readString(Distribution.home().resolve("sbom.cdx.json"));
        try (var files = Files.walk(Distribution.home().resolve("lib"))) {
            for (Path jar : files.filter(file -> file.toString().endsWith(".jar")).toList()) {
                String name = jar.getFileName().toString();
                if (name.matches("quorate-.*|kvd\\.jar|kvctl\\.jar")) continue;
                byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
                assertTrue(notices.contains(name), name);
                assertTrue(sbom.contains(HexFormat.of().formatHex(hash)), name);
            }
        }
    }

    @Test
    void aProgramWithAllLibrariesOnItsClassPathKeepsItsOutput(@TempDir Path directory)
            throws IOException {
        Path program =
                Files.writeString(
                        directory.resolve("App.java"),
                        """
                        void main() {
                            io.quorate.client.KvClient.of("127.0.0.1:1").close();
                            IO.println("mine");
                        }
                        """);
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String libraries = Distribution.home().resolve("lib/*").toString();
        Process process =
                new ProcessBuilder(
                                java,
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                libraries,
                                program.toString())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        assertEquals("mine\n", new String(process.getInputStream().readAllBytes(), UTF_8));
    }

    @Test
    void theManPagesHaveTheTextOfTheHelp() throws IOException {
        Path pages = Distribution.home().resolve("share/man/man1");
        String put = Files.readString(pages.resolve("kvctl-put.1"));
        assertTrue(put.contains("\\-\\-if\\-absent\nStore only if the key does not exist."), put);
        assertTrue(put.contains("Default: 5s") && !put.contains("consistency"), put);
        for (String page : List.of("kvd.1", "kvctl.1", "kvctl-member-add.1")) {
            assertTrue(Files.readString(pages.resolve(page)).startsWith(".TH KV"), page);
        }
    }

    /**
     * In place of Maven, a script prints a line and fails only when the test has seen that line.
     */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void thePlaygroundSaysHowFarItsBuildIsWhileItRuns(@TempDir Path tree) throws Exception {
        Path script = Files.createDirectory(tree.resolve("deploy")).resolve("playground.sh");
        Files.copy(Distribution.project().resolve("deploy/playground.sh"), script);
        String maven = "#!/bin/sh\necho '[INFO] Building server [3/7]'\nread -r _ <&3\nexit 1\n";
        assertTrue(Files.writeString(tree.resolve("mvn"), maven).toFile().setExecutable(true));
        var builder = new ProcessBuilder("bash", "-c", "exec bash \"$0\" 3<&0", script.toString());
        builder.environment().put("PATH", tree + ":" + System.getenv("PATH"));
        Process playground = builder.start();
        try (var lines = playground.inputReader();
                var _ = playground.getOutputStream()) {
            assertTrue(lines.readLine().startsWith("Building (mvn"));
            assertTrue(lines.readLine().endsWith("Building server [3/7]"));
        }
        assertEquals(1, playground.waitFor());
    }

    @Test
    void bothDockerfilesMakeTheSameImage() throws IOException {
        String fromSources =
                lastStage("Dockerfile")
                        .replace("--from=builder /src/", "")
                        .replace("COPY deploy/", "COPY ");
        assertEquals(lastStage("deploy/Dockerfile"), fromSources);
    }

    private static String lastStage(String dockerfile) throws IOException {
        String text = Files.readString(Distribution.project().resolve(dockerfile));
        return text.substring(text.lastIndexOf("\nFROM "));
    }

    /** docs/operating.md installs it from there. */
    @Test
    void theUnitForSystemdIsThere() throws IOException {
        Path home = Distribution.home();
        Path source = home.getParent().resolveSibling("systemd/kvd.service");
        assertEquals(-1, Files.mismatch(source, home.resolve("share/systemd/kvd.service")));
    }

    @Test
    void shellsFindWhatCompletesKvctl() throws IOException, InterruptedException {
        Path bash = Distribution.home().resolve("share/bash-completion/completions/kvctl");
        Process sourced =
                new ProcessBuilder(
                                "bash",
                                "-c",
                                "source \"$1\" && complete -p kvctl",
                                "bash",
                                bash + "")
                        .start();
        assertEquals(0, sourced.waitFor());
        Path zsh = Distribution.home().resolve("share/zsh/site-functions/_kvctl");
        assertTrue(Files.readString(zsh).startsWith("#compdef kvctl\n"));
    }

    @Test
    @Timeout(300)
    void thePlaygroundStartsSaysWhoLeadsAndStops() throws IOException, InterruptedException {
        String port = String.valueOf(FreePorts.take());
        // Nobody reads what it prints, as after '| head'.
        String kvctl = Distribution.program("kvctl").toString();
        Process unread =
                inPlaygrounds(kvctl, "playground", "--detach", "--demo", "--fresh", "--port", port)
                        .start();
        unread.getInputStream().close();
        unread.waitFor();
        try {
            assertEquals(0, playground("--status", "--port", port));
            assertEquals(1, playground("--detach", "--port", port), "it runs already");
            assertHasTheDemo("127.0.0.1:" + (Integer.parseInt(port) + 1));
        } finally {
            assertEquals(0, playground("--stop", "--port", port));
        }
        assertEquals(1, playground("--status", "--port", port), "none runs");
        String endpoints = "127.0.0.1:" + (Integer.parseInt(port) + 1) + ",";
        Eventually.holds(
                () -> assertFalse(SystemCommands.succeeds(List.of("pgrep", "-f", endpoints))));
    }

    private static void assertHasTheDemo(String endpoint) {
        try (var client = LongTimeoutClient.of(endpoint)) {
            assertTrue(client.get(Bytes.utf8("config/shop/theme")).kv().isPresent());
            RangeQuery all = RangeQuery.prefix(Bytes.EMPTY);
            for (String loaded : List.of("orders", "users", "carts"))
                Eventually.holds(() -> assertTrue(client.keyspace(loaded).count(all).count() > 2));
        }
    }

    @Test
    @Timeout(300)
    void thePlaygroundWithTlsSaysHowToConnect() throws IOException, InterruptedException {
        String port = String.valueOf(FreePorts.take());
        String script = Distribution.program("playground.sh").toString();
        try {
            String said =
                    SystemCommands.run(
                            "env",
                            "TMPDIR=" + PLAYGROUNDS,
                            script,
                            "--tls",
                            "--detach",
                            "--fresh",
                            "--port",
                            port);
            String console = "http://127.0.0.1:" + (Integer.parseInt(port) + 201) + "/console";
            assertTrue(said.contains(console), said);
            String kvctl = said.replaceFirst("(?s).*alias kvctl='(.*?)'.*", "$1");
            String key = "key=$(" + kvctl + " --timeout 60s user create-key root k); ";
            String signedIn =
                    SystemCommands.run(
                            "bash",
                            "-c",
                            key
                                    + "curl -s -H \"Authorization: Bearer $key\" "
                                    + console
                                    + "/session");
            assertTrue(signedIn.contains("\"writes\":true"), signedIn);
            assertEquals(0, playground("--end", "1", "--port", port));
            assertEquals(0, playground("--start", "1", "--port", port));
            assertEquals(0, playground("--end", "2", "--port", port));
            SystemCommands.run("bash", "-c", kvctl + " --timeout 60s range --prefix k");
            String plain =
                    kvctl.replaceFirst(" --tls-dir \\S+", "") + " --timeout 1s range --prefix k";
            assertFalse(SystemCommands.succeeds(List.of("bash", "-c", plain)));
        } finally {
            assertEquals(0, playground("--stop", "--port", port));
        }
    }

    /** They would take each other's nodes for their own, and leave some running. */
    @Test
    void ofTwoPlaygroundsAtOnceOneStartsTheNodes() throws IOException, InterruptedException {
        String port = String.valueOf(FreePorts.take());
        var other =
                inPlaygrounds(
                                Distribution.program("playground.sh").toString(),
                                "--detach",
                                "--port",
                                port)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try {
            assertEquals(1, playground("--detach", "--port", port) + other.waitFor());
            assertEquals(0, playground("--status", "--port", port));
        } finally {
            assertEquals(0, playground("--stop", "--port", port));
        }
    }

    private static ProcessBuilder inPlaygrounds(String... command) {
        var builder = new ProcessBuilder(command);
        builder.environment().put("TMPDIR", PLAYGROUNDS.toString());
        return builder;
    }

    private static int playground(String... arguments) throws IOException, InterruptedException {
        Path log = PLAYGROUNDS.resolve("playground.log");
        String[] command = new String[arguments.length + 1];
        command[0] = Distribution.program("playground.sh").toString();
        System.arraycopy(arguments, 0, command, 1, arguments.length);
        var output = ProcessBuilder.Redirect.appendTo(log.toFile());
        Process process =
                inPlaygrounds(command).redirectErrorStream(true).redirectOutput(output).start();
        if (!process.waitFor(50, TimeUnit.SECONDS)) {
            process.destroy();
            throw new AssertionError("the playground hangs; see " + log);
        }
        return process.exitValue();
    }
}
