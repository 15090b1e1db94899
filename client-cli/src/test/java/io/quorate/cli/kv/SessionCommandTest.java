package io.quorate.cli.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.Kvctl;
import io.quorate.cli.KvctlRun;
import io.quorate.cli.output.Streams;
import io.quorate.client.Token;
import io.quorate.fake.Behaviour;
import io.quorate.fake.FakeCluster;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.SessionGuarantee;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** A session that goes on from one command to the next. */
final class SessionCommandTest {

    private final FakeCluster cluster = new FakeCluster(3);
    @TempDir private Path directory;
    private String file;

    @BeforeEach
    void nameFile() {
        file = directory.resolve("mine").toString();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private KvctlRun kvctl(int code, String... args) {
        var all = new ArrayList<>(List.of("--endpoints", cluster.member(1).address()));
        all.addAll(List.of(args));
        KvctlRun ran = KvctlRun.kvctl(all.toArray(String[]::new));
        assertEquals(code, ran.code(), ran.err());
        return ran;
    }

    @Test
    void theFileIsMadeUsedAndRewritten() throws IOException {
        kvctl(0, "put", "--session", file, "k", "v");
        Token first = Token.parse(Files.readString(Path.of(file)));
        assertTrue(first.words().endsWith("seen revision 0 and written revision 1"));
        assertEquals("v\n", kvctl(0, "get", "--session", file, "k").out());
        assertEquals(ConsistencyLevel.SESSION, cluster.member(1).lastContext().getLevel());
        assertTrue(
                kvctl(0, "session", "show", file)
                        .out()
                        .endsWith("seen revision 1 and written revision 1\n"));
        kvctl(0, "range", "--session", file, "--prefix", "");
        kvctl(0, "delete", "--session", file, "k");
        assertTrue(kvctl(0, "session", "show", file).out().contains("written revision 2"));
        kvctl(1, "get", "--session", file, "k");
        String text = kvctl(0, "session", "show", file).out();
        assertTrue(text.contains("seen revision 2"), "it has seen that there is none: " + text);
        try (var left = Files.list(directory)) {
            assertEquals(1, left.count(), "no draft is left behind");
        }
    }

    /** As 'mktemp' makes it. */
    @Test
    void aTransactionRunsInTheSession() {
        var environment =
                Map.of("KVCTL_ENDPOINTS", cluster.member(1).address(), "KVCTL_TIMEOUT", "60s");
        assertEquals(
                0,
                KvctlRun.with(
                                environment,
                                "put k v\n".getBytes(StandardCharsets.UTF_8),
                                "txn",
                                "--session",
                                file)
                        .code());
        assertTrue(kvctl(0, "session", "show", file).out().endsWith("written revision 1\n"));
    }

    @Test
    void anEmptyFileBeginsASession() throws IOException {
        Files.createFile(Path.of(file));
        kvctl(0, "put", "--session", file, "k", "v");
        assertTrue(kvctl(0, "session", "show", file).out().contains("written revision 1"));
    }

    @Test
    void aSessionBehindALinkStaysOne() throws IOException {
        kvctl(0, "put", "--session", file, "k", "v");
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of(file));
        kvctl(0, "put", "--session", link.toString(), "k", "w");
        assertTrue(Files.isSymbolicLink(link));
        assertTrue(kvctl(0, "session", "show", file).out().contains("written revision 2"));
    }

    @Test
    void guaranteesAreSwitchedOneByOne() {
        kvctl(0, "put", "--session", file, "k", "v");
        kvctl(0, "get", "k", "--session", file, "--guarantees", "monotonic-reads,read-your-writes");
        assertEquals(
                List.of(SessionGuarantee.READ_YOUR_WRITES, SessionGuarantee.MONOTONIC_READS),
                cluster.member(1).lastContext().getGuaranteesList());
        KvctlRun wrong = kvctl(2, "get", "k", "--session", file, "--guarantees", "luck");
        assertTrue(wrong.err().contains("writes-follow-reads"), wrong.err());
        kvctl(2, "get", "k", "--guarantees", "monotonic-reads");
    }

    @Test
    void explainNamesTheSessionsGuarantees() {
        kvctl(0, "put", "--session", file, "k", "v");
        String all = kvctl(0, "get", "--explain", "--session", file, "k").err();
        assertTrue(
                all.contains("session: it shows all that the session has written and all that"),
                all);
        String stale = kvctl(0, "get", "--explain", "--max-staleness", "2s", "k").err();
        assertTrue(
                stale.contains(
                        "bounded: it shows every write that was acknowledged before the read"),
                stale);
        assertEquals(2_000, cluster.member(1).lastContext().getMaxStalenessMs());
        String json = kvctl(0, "get", "-o", "json", "--max-staleness", "2s", "k").out();
        assertTrue(json.contains("\"level\":\"bounded\",\"staleness_ms\":0"), json);
    }

    @Test
    void aSessionIsALevelOfItsOwn() {
        kvctl(2, "get", "--session", file, "--consistency", "eventual", "k");
        kvctl(2, "get", "--session", file, "--revision", "3", "k");
        kvctl(2, "get", "--session", file, "--max-staleness", "1s", "k");
        kvctl(2, "get", "--revision", "3", "--max-staleness", "1s", "k");
        kvctl(2, "get", "--max-staleness", "0ms", "k");
        assertFalse(Files.exists(Path.of(file)));
    }

    @Test
    void concurrentCommandsMergeTheirTokens() throws Exception {
        int writers = 8;
        int writes = 8;
        try (var threads = Executors.newFixedThreadPool(writers)) {
            var done = new ArrayList<Future<?>>();
            for (int i = 0; i < writers; i++) {
                done.add(
                        threads.submit(() -> {
                            for (int j = 0; j < writes; j++) {
                                kvctl(0, "put", "--session", file, "k", "v");
                                kvctl(0, "session", "show", file);
                            }
                        }));
            }
            for (Future<?> each : done) each.get();
        }
        String text = kvctl(0, "session", "show", file).out();
        assertTrue(text.endsWith("written revision " + writers * writes + "\n"), text);
        try (var left = Files.list(directory)) {
            assertEquals(1, left.count(), "neither draft nor lock is left behind");
        }
    }

    @Test
    void whatWasReadIsPrintedEvenIfTheSessionCannotBeSaved() {
        kvctl(0, "put", "k", "v");
        assertEquals("v\n", kvctl(5, "get", "--session", file + "/none", "k").out());
    }

    @Test
    void aDirectoryIsNoSession() {
        KvctlRun ran = kvctl(5, "get", "--session", directory.toString(), "k");
        assertEquals("kvctl get: " + directory + " is a directory.\n", ran.err());
    }

    /** Java's own message has only the name of the file. */
    @Test
    void aMissingDirectoryIsNamedAsTheReason() {
        KvctlRun ran = kvctl(5, "put", "--session", file + "/none", "k", "v");
        assertTrue(ran.err().contains("there is no such directory"), ran.err());
        assertEquals(1, cluster.keyCount());
    }

    @Test
    void aMangledFileIsRefusedAndLeftAsItIs() throws IOException {
        kvctl(0, "put", "--session", file, "k", "v");
        String text = Files.readString(Path.of(file));
        String cut = text.substring(0, text.length() - 4);
        Files.writeString(Path.of(file), cut);
        KvctlRun refused = kvctl(2, "get", "--session", file, "k");
        assertTrue(refused.err().contains("cannot be read"), refused.err());
        assertEquals(cut, Files.readString(Path.of(file)));
        String why = kvctl(2, "session", "show", file).err();
        assertEquals(2, why.split("no session token", -1).length, why);
    }

    @Test
    void aFailureLeavesTheSessionAndIsReportedInOneLine() throws IOException {
        kvctl(0, "put", "--session", file, "k", "v");
        String before = Files.readString(Path.of(file));
        cluster.member(1)
                .script(
                        new Behaviour.Refuse(
                                ErrorReason.FOREIGN_TOKEN, OperationOutcome.NOT_DONE, "", 0));
        KvctlRun failed = kvctl(1, "get", "--session", file, "k");
        assertEquals(1, failed.err().lines().count());
        assertTrue(failed.err().contains("to another cluster"), failed.err());
        assertEquals(before, Files.readString(Path.of(file)));
    }

    @Test
    void mergePrintsTheJoin() throws IOException {
        String other = directory.resolve("theirs").toString();
        kvctl(0, "put", "--session", file, "k", "v");
        kvctl(0, "get", "--session", other, "k");
        String joined = kvctl(0, "session", "merge", file, other).out();
        Token both = Token.parse(joined);
        assertTrue(both.words().endsWith("seen revision 1 and written revision 1"));
        assertEquals(joined, kvctl(0, "session", "merge", other, joined.strip()).out());
        assertEquals(both.words() + "\n", kvctl(0, "session", "show", joined.strip()).out());
        String json = kvctl(0, "session", "show", "-o", "json", joined.strip()).out();
        assertTrue(json.contains("\"groups\":[{\"group\":1,\"read\":1,\"write\":1}]"), json);
        kvctl(2, "session", "merge", file);
        kvctl(2, "session", "show", file, other);
        kvctl(2, "session", "show", "nobody");
    }

    /** Puts a value from an input that does something before it ends. */
    private KvctlRun putAfter(Runnable meanwhile) {
        var value =
                new InputStream() {
                    @Override
                    public int read() {
                        meanwhile.run();
                        return -1;
                    }

                    @Override
                    public int read(byte[] buffer, int offset, int length) {
                        return read();
                    }
                };
        var err = new StringWriter();
        var streams =
                new Streams(
                        value,
                        OutputStream.nullOutputStream(),
                        new PrintWriter(err),
                        false,
                        false,
                        false,
                        Map.of("KVCTL_ENDPOINTS", cluster.member(1).address()));
        int code = Kvctl.run(new String[] {"put", "--session", file, "k", "-"}, streams);
        return new KvctlRun(code, new byte[0], err.toString());
    }

    @Test
    void aCommandKeepsWhatAnotherHasSavedMeanwhile() {
        kvctl(0, "put", "k", "v");
        assertEquals(0, putAfter(() -> kvctl(0, "get", "--session", file, "k")).code());
        String text = kvctl(0, "session", "show", file).out();
        assertTrue(text.endsWith("seen revision 1 and written revision 2\n"), text);
    }

    @Test
    void anUnknownOutcomeIsReportedEvenIfTheSessionCannotBeSaved() {
        cluster.member(1).script(new Behaviour.ServeAndCut());
        KvctlRun unknown = putAfter(() -> assertTrue(new File(file).mkdir()));
        assertEquals(4, unknown.code(), unknown.err());
    }
}
