package io.quorate.cli.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.KvctlRun;
import io.quorate.fake.FakeCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

final class ContextFileTest {

    private final FakeCluster prod = new FakeCluster(1);
    private final FakeCluster local = new FakeCluster(1);
    private final Map<String, String> environment = new HashMap<>();
    private Path file;

    @BeforeEach
    void write(@TempDir Path home) throws IOException {
        environment.put("HOME", home.toString());
        file = Files.createDirectories(home.resolve(".config/quorate")).resolve("contexts");
        String text =
                """
                [default]
                endpoints=%s
                keyspace=mine

                [prod] # with care
                  endpoints = %s
                  keyspace = orders
                """
                        .formatted(local.member(1).address(), prod.member(1).address());
        Files.writeString(file, "\uFEFF" + text.replace("\n", "\r\n")); // as Notepad saves it
    }

    @AfterEach
    void stop() {
        prod.close();
        local.close();
    }

    private KvctlRun kvctl(String line) {
        return KvctlRun.with(environment, "put k v\n".getBytes(UTF_8), line.split(" "));
    }

    private void assertWrites(FakeCluster cluster, String keyspace, String line) {
        int before = cluster.member(1).requests();
        assertEquals("", kvctl(line).err());
        assertEquals(before + 1, cluster.member(1).requests(), line);
        assertEquals(keyspace, cluster.member(1).lastContext().getKeyspace(), line);
    }

    @Test
    void aNamedContextYieldsToOptionsAndWinsOverVariables() {
        environment.put("KVCTL_ENDPOINTS", local.member(1).address());
        assertWrites(prod, "orders", "--context prod put k v");
        assertWrites(prod, "other", "--keyspace other put --context prod k v");
        assertWrites(prod, "orders", "--context prod shell");
        environment.put("KVCTL_CONTEXT", "prod");
        environment.put("KVCTL_ENDPOINTS", local.member(1).address());
        assertEquals(
                2, KvctlRun.with(environment, new byte[0], "put", "k", "v").code(), "two clusters");
        environment.remove("KVCTL_ENDPOINTS");
        assertWrites(prod, "other", "shell --keyspace other");
        assertWrites(local, "mine", "--context default put k v");
    }

    @Test
    void theDefaultContextIsForThoseWhoNameNoCluster() {
        assertWrites(local, "mine", "put k v");
        assertWrites(prod, "", "put k v --endpoints " + prod.member(1).address());
        environment.put("KVCTL_KEYSPACE", "other");
        assertWrites(local, "other", "put k v");
        environment.put("KVCTL_ENDPOINTS", prod.member(1).address());
        assertWrites(prod, "other", "put k v");
    }

    @Test
    void aLineOfTheShellCannotMixTwoContexts() {
        byte[] script = "put --context prod k v\n".getBytes(UTF_8);
        assertEquals(2, KvctlRun.with(environment, script, "shell").code());
        assertEquals(0, prod.keyCount() + local.keyCount());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[a];[b] | contexts has [a, b]",
                "[prod] | [prod] has no endpoints",
                "keyspace = a | line 1: write [NAME]",
                "[prod];keyspce = a | line 2: 'keyspce' is not one of",
                "[prod];timeout = soon | line 2: 'soon' is not a time",
                "[prod];endpoints = a | line 2: ",
                "[prod];;[prod] | line 3: [prod] comes twice"
            })
    void aWrongFileStopsOnlyCommandsThatNeedIt(String lines, String problem) throws IOException {
        environment.put("KVCTL_ENDPOINTS", local.member(1).address());
        Files.writeString(file, lines.replace(';', '\n'));
        KvctlRun ran = kvctl("--context prod put k v");
        assertEquals(2, ran.code());
        assertTrue(ran.err().contains(problem), ran.err());
        assertEquals(0, kvctl("--context prod put --help").code());
        assertWrites(local, "", "put k v");
    }
}
