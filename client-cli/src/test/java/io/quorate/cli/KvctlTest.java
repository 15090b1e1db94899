package io.quorate.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.fake.Behaviour;
import io.quorate.fake.FakeCluster;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** kvctl with wrong command lines, and with members that fail. OneNodeTest has a real node. */
final class KvctlTest {

    private final FakeCluster cluster = new FakeCluster(3);

    @AfterEach
    void stop() {
        cluster.close();
    }

    private KvctlRun kvctl(String... args) {
        return KvctlRun.kvctl(pointed(args));
    }

    private String[] pointed(String... args) {
        var all = new ArrayList<>(List.of("--endpoints", String.join(",", cluster.addresses())));
        all.addAll(List.of(args));
        return all.toArray(String[]::new);
    }

    @Test
    void statusShowsWhoLeadsAndWhoIsDown() {
        cluster.member(2).kill();
        KvctlRun status = kvctl("status");
        assertEquals(0, status.code());
        List<String> lines = status.out().lines().toList();
        assertTrue(lines.get(0).startsWith("ID  ROLE      TERM  LEADER"), status.out());
        assertTrue(lines.get(1).matches("n1 +leader +7 +n1 +40 +40 +0 +.*"), status.out());
        assertTrue(lines.get(2).matches("n2 +down +.*connection refused"), status.out());
        assertTrue(lines.get(3).matches("n3 +follower +7 +n1 +40 +38 +2 +.*"), status.out());
    }

    @Test
    void statusFindsMembersThatAreNotAmongTheEndpoints() {
        KvctlRun status = KvctlRun.kvctl("status", "--endpoints", cluster.member(3).address());
        assertEquals(4, status.out().lines().count(), status.out());
    }

    @Test
    void endpointsMayHaveSpacesAfterTheirCommas() {
        KvctlRun status =
                KvctlRun.kvctl("status", "--endpoints", String.join(", ", cluster.addresses()));
        assertEquals(0, status.code(), status.err());
        assertEquals(4, status.out().lines().count(), status.out());
    }

    @Test
    void statusWithNobodyUpIsExitCode3() {
        cluster.close();
        KvctlRun status = kvctl("status", "--timeout", "1s");
        assertEquals(3, status.code());
        assertTrue(status.err().contains("name other members with --endpoints"), status.err());
    }

    @Test
    void unreachableIsExitCode3AndSaysThatNothingWasDone() {
        cluster.close();
        KvctlRun put = kvctl("put", "a", "b", "--timeout", "600ms");
        assertEquals(3, put.code());
        assertTrue(put.err().startsWith("kvctl put: no member could be reached ("), put.err());
        assertTrue(put.err().contains("nothing was changed"), put.err());
        assertEquals(1, put.err().lines().count());
    }

    @Test
    void anUnknownOutcomeIsExitCode4() {
        cluster.member(1).script(new Behaviour.ServeAndCut());
        KvctlRun put = kvctl("put", "a", "b");
        assertEquals(4, put.code());
        assertTrue(put.err().contains("the outcome of the put is unknown"), put.err());
        assertTrue(put.err().contains("A read cannot rule that out"), put.err());
    }

    @Test
    void aRefusalIsExitCode1() {
        cluster.member(1).script(Behaviour.refuse(ErrorReason.KEYSPACE_NOT_FOUND));
        KvctlRun get = kvctl("get", "a", "--keyspace", "nowhere");
        assertEquals(1, get.code());
        assertTrue(get.err().contains("the keyspace does not exist"), get.err());
        KvctlRun tooLong = kvctl("get", "k".repeat(8193));
        assertEquals(1, tooLong.code());
        assertTrue(tooLong.err().contains("a key is 1 to 8192 bytes, not 8193"), tooLong.err());
    }

    @Test
    void errorsAreJsonIfJsonWasAskedFor() {
        var unknown =
                new Behaviour.Refuse(ErrorReason.OUTCOME_UNKNOWN, OperationOutcome.UNKNOWN, "", 0);
        cluster.member(1).script(unknown);
        KvctlRun put = kvctl("put", "a", "b", "-o", "json");
        assertEquals(4, put.code());
        assertTrue(
                put.err()
                        .startsWith(
                                "{\"error\":{\"command\":\"put\",\"reason\":\"OUTCOME_UNKNOWN\","
                                        + "\"outcome\":\"UNKNOWN\""),
                put.err());
    }

    @Test
    void aWrongCommandLineIsExitCode2AndNamesWhatWasMeant() {
        assertUsage("did you mean '--limit'?", "range", "--limt", "3");
        assertUsage("did you mean '--timeout'?", "get", "k", "--timout", "3s");
        assertUsage("did you mean 'status'?", "staus");
        assertUsage("'many' is not a whole number", "range", "a", "--limit", "many");
        assertUsage(
                "'9999999999999999999' is not a whole number",
                "range",
                "a",
                "--limit",
                "9999999999999999999");
        assertUsage("--limit must be 0 or more, not -1", "range", "a", "--limit", "-1");
        assertUsage("is not a time", "get", "k", "--timeout", "5");
        assertUsage("a timeout is from", "get", "k", "--timeout", "0s");
        assertUsage("a port is 1 to 65535", "get", "k", "--endpoints", "h:65536");
        assertUsage("not host:port", "get", "k", "--endpoints", "h");
        assertUsage("Missing required parameter: 'KEY'", "get");
        assertUsage("'c' is one argument too many", "put", "a", "b", "c");
        assertUsage("Missing required parameter: 'VALUE'", "put", "a");
        assertUsage("there is no option '--bogus'", "get", "--bogus", "a");
        assertUsage("there is no command 'gett'; did you mean 'get'?", "gett", "a");
        assertUsage("expected one of [put, get, load]", "bench", "all");
        assertUsage("write endpoints as host:port: h:1", "get", "k", "--endpoints", "http://h:1");
        assertUsage("expected one of", "get", "a", "--consistency", "strong");
        assertUsage("--session FILE", "get", "a", "--consistency", "session");
        assertUsage("give either --prefix PREFIX or START", "range", "a", "--prefix", "b");
        assertUsage("give either --prefix PREFIX or START", "range");
        assertUsage("START comes after END", "range", "b", "a");
        assertUsage("only once", "range", "a", "--limit", "1", "--limit", "2");
        assertUsage("--clients must be 1 to 100000, not 0", "bench", "put", "--clients", "0");
        assertUsage("a command is missing");
    }

    /** Read as one, they would delete all keys from the first START to the last END. */
    @Test
    void twoRangesAreNotReadAsOne() {
        KvctlRun delete = kvctl("delete", "--range", "a", "b", "--range", "y", "z");
        assertEquals(2, delete.code(), delete.err());
        assertTrue(delete.err().contains("'--range' should be specified only once"), delete.err());
        assertEquals(0, cluster.member(1).requests());
    }

    @Test
    void anEmptyListOfReplicasIsRefused() {
        String expected = "--replicas names nothing";
        assertUsage(expected, "keyspace", "create", "x", "--replication=quorum", "--replicas=,");
        assertUsage(expected, "keyspace", "alter", "x", "--replicas=,");
    }

    private static void assertUsage(String expected, String... args) {
        KvctlRun ran = KvctlRun.kvctl(args);
        assertEquals(2, ran.code(), ran.err());
        assertTrue(ran.err().contains(expected), ran.err());
        assertTrue(ran.err().contains("--help'."), ran.err());
        assertEquals(1, ran.err().lines().count(), ran.err());
        assertEquals("", ran.out());
    }

    @Test
    void environmentVariablesStandInForOptions() {
        var environment =
                Map.of("KVCTL_ENDPOINTS", cluster.member(1).address(), "KVCTL_OUTPUT", "json");
        KvctlRun put = KvctlRun.with(environment, new byte[0], "put", "a", "b");
        assertEquals(0, put.code(), put.err());
        assertTrue(put.out().startsWith("{\"header\":"));
    }

    @Test
    void variablesOfOptionsThatACommandDoesNotUseHaveNoEffect() {
        var environment =
                Map.of(
                        "KVCTL_ENDPOINTS",
                        cluster.member(1).address(),
                        "KVCTL_REVISION",
                        "1",
                        "KVCTL_MAX_STALENESS",
                        "2s");
        KvctlRun put = KvctlRun.with(environment, new byte[0], "put", "a", "b");
        assertEquals(0, put.code(), put.err());
        assertEquals(ConsistencyLevel.LINEARIZABLE, cluster.member(1).lastContext().getLevel());
    }

    @Test
    void aFullDiskBehindStandardOutputIsNotSuccess() {
        OutputStream full =
                new OutputStream() {
                    @Override
                    public void write(int b) throws IOException {
                        throw new IOException("No space left on device");
                    }
                };
        KvctlRun put = KvctlRun.into(full, pointed("put", "a", "b"));
        assertEquals(5, put.code());
        assertTrue(put.err().contains("No space left on device; what the command changed"));
        assertEquals(5, KvctlRun.into(full, "--help").code());
        assertEquals(5, KvctlRun.into(full, "version").code());
    }

    @Test
    void coloursAreForTerminalsAndForThoseWhoDoNotRefuseThem() {
        String green = "\u001b[32m";
        assertTrue(KvctlRun.onTerminal(Map.of(), pointed("status")).out().contains(green));
        assertFalse(
                KvctlRun.onTerminal(Map.of("NO_COLOR", "1"), pointed("status"))
                        .out()
                        .contains(green));
        assertFalse(kvctl("status").out().contains(green));
    }

    @Test
    void helpOfEveryCommandTeachesByExample() {
        for (String command :
                List.of(
                        "put",
                        "get",
                        "delete",
                        "range",
                        "status",
                        "bench",
                        "verify",
                        "playground")) {
            KvctlRun help = KvctlRun.kvctl(command, "--help");
            assertEquals(0, help.code());
            assertTrue(help.out().contains("Examples:\n  kvctl " + command), help.out());
            assertEquals("", help.err());
        }
        assertTrue(
                KvctlRun.kvctl("--help")
                        .out()
                        .contains("Exit codes:\n    0  The command is done."));
    }

    @Test
    void benchReportsThroughputAndPercentiles() {
        KvctlRun bench =
                kvctl(
                        "bench",
                        "get",
                        "--clients",
                        "4",
                        "--keys",
                        "10",
                        "--seconds",
                        "1",
                        "--warmup",
                        "0",
                        "-o",
                        "json");
        assertEquals(0, bench.code(), bench.err());
        assertTrue(
                bench.out()
                        .matches(
                                "\\{\"bench\":\"get\",\"clients\":4,\"value_size\":256,\"keys\":10,"
                                        + ".*\"p99.9\":[0-9.]+,.*\"errors\":\\{}}\n"),
                bench.out());
        assertEquals(10, cluster.keyCount());
    }
}
