package io.quorate.api.admin;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.boot.TestNodes;
import io.quorate.boot.exit.StartupException;
import io.quorate.cli.Kvctl;
import io.quorate.cli.output.Streams;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An operator stops and removes members of whole nodes, with the address of one. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class MemberChecksTest {

    private record Ran(int code, String text) {}

    private TestNodes nodes;
    private int entrance = 1;

    @TempDir private Path directory;

    private void start(int size) throws IOException, StartupException {
        nodes = new TestNodes(directory, size);
        nodes.startAll();
        until("keyspace create orders --group new --engine paxos", 0, "orders");
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void stopsAndRemovalsAreCheckedAgainstEveryKeyspace() throws IOException, StartupException {
        start(3);
        expect("keyspace create strict --replication quorum --w 3", 0, "W=3");
        expect("member can-stop n2 --except strict --wait", 0, "n2 can stop.");
        until("member can-stop n2", 1, "would have 2 of 3 replicas, and needs 3 for R=2 W=3");
        expect("member can-stop n9", 1, "n9");

        nodes.stop(3);
        until("member can-stop n2 --except strict", 1, "needs 2; down or unable to write: n3");
        nodes.start(3);
        expect("member can-stop n2 --except strict --wait", 0, "n2 can stop.");

        until("member remove n3 --dry-run", 1, "too few voters would be left");
        expect("member remove n3", 1, "the keyspace strict would have 2 of 3 replicas");
        until("member replace n3 n4=127.0.0.1:1 --dry-run", 0, "The change is safe.");
        expect("member remove n9 --dry-run", 1, "n9");
        expect("member list -o json", 0, "\"removed\":[]");
        expect("member remove n3 --force --wait", 0, "done");
    }

    /** With a write quorum of two, an election needs four of five voters. */
    @Test
    void aGroupThatCannotFollowTheClusterSaysWhy() throws IOException, StartupException {
        start(5);
        // The new group may get another leader meanwhile, which leaves the outcome unknown.
        until("member write-quorum 2 2", 1, "this would change nothing");
        String status = expect("status -o json", 0, "last_term");
        assertTrue(status.matches("(?s).*\"last_term\":[1-9].*"), status);
        nodes.close();
        for (int node = 1; node <= 3; node++) nodes.start(node);
        until("member remove n5 --force", 0, "");
        String why = "has no leader, and needs 4 of 5 voters to elect one; down: n4, n5";
        until("group list -o json", 0, "\"why_behind\":\"" + why);
        until("status", 0, "Group 2 does not have the cluster's members yet: it " + why);
    }

    @Test
    void aRingSaysWhomItWaitsForUntilTheOperatorGivesThatReplicaUp()
            throws IOException, StartupException {
        start(3);
        String created = expect("keyspace create carts --replication quorum --copies 1", 0, "on n");
        String holder = created.strip().substring(created.strip().length() - 2);
        expect("put --keyspace carts anna milk", 0, holder);
        expect("keyspace recover carts --accept-data-loss", 0, "waits for no removed replica");
        expect("keyspace recover orders", 1, "no quorum keyspace");
        entrance = holder.equals("n1") ? 2 : 1;
        nodes.stop(Integer.parseInt(holder.substring(1)));
        expect("member remove " + holder, 0, "removed");

        until("keyspace describe carts", 0, "waits for: " + holder);
        until("keyspace recover carts", 1, "This would give up " + holder);
        expect("keyspace describe carts", 0, "waits for: " + holder);
        expect("keyspace recover carts --accept-data-loss", 0, "Gave up " + holder);
        expect("get --keyspace carts anna", 1, "");
        expect("put --keyspace carts anna tea", 0, "stored");
    }

    /** n1 began alone, and the others list it without {@code --join}. */
    @Test
    void newNodesBeginNoEmptyClusterWhileAListedNodeWithDataRefusesThem() throws Exception {
        nodes = new TestNodes(directory, 3);
        nodes.start(1, "--initial-cluster=n1=" + nodes.config(1).addresses().peerListen());
        until("put greeting hello", 0, "stored");
        nodes.start(2, "--new-cluster-wait=1s");
        entrance = 2;
        // The wait begins when n3 accepts n2, and n1's refusal must come before it ends.
        until("get greeting --timeout 1s", 3, "n1 holds the data of another one");
        nodes.start(3, "--new-cluster-wait=1s");
        until("get greeting --timeout 1s", 3, "n1 holds the data of another one");
        until("health --timeout 1s", 3, "unavailable");
        nodes.stop(1);
        until("put order paid", 0, "stored");
    }

    @Test
    void aRemovedNodeServesOnlyEventualReadsAlsoAfterItRestartsAlone() throws Exception {
        start(3);
        until("keyspace create single --copies 1", 0, "single");
        until("put --keyspace single key old", 0, "stored");
        Matcher replica =
                Pattern.compile("\"replicas\":\\[\"n(\\d)")
                        .matcher(expect("placement -o json", 0, ""));
        assertTrue(replica.find());
        int removed = Integer.parseInt(replica.group(1));
        nodes.stop(removed);
        entrance = removed % 3 + 1;
        until("member remove --force n" + removed, 0, "");

        nodes.start(removed);
        entrance = removed;
        until("put --keyspace single key new --timeout 1s", 3, "no longer a member");
        nodes.close();
        nodes.start(removed);
        until("get --keyspace single key --consistency eventual", 0, "old");
        until("put --keyspace single key new --timeout 1s", 3, "no longer a member");
        String ready = nodes.http(removed, "GET /readyz/any HTTP/1.1");
        assertTrue(ready.startsWith("HTTP/1.1 503"), ready);
    }

    private String expect(String line, int code, String words) {
        Ran ran = kvctl(line);
        assertTrue(ran.code() == code && ran.text().contains(words), () -> line + ": " + ran);
        return ran.text();
    }

    private void until(String line, int code, String words) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        for (Ran ran = kvctl(line);
                ran.code() != code || !ran.text().contains(words);
                ran = kvctl(line)) {
            assertTrue(System.nanoTime() - deadline < 0, line + ": " + ran);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }

    private Ran kvctl(String line) {
        var out = new ByteArrayOutputStream();
        var err = new StringWriter();
        String address = nodes.clientPort(entrance).toString();
        var streams =
                new Streams(
                        InputStream.nullInputStream(),
                        out,
                        new PrintWriter(err),
                        false,
                        false,
                        false,
                        Map.of("KVCTL_ENDPOINTS", address, "KVCTL_TIMEOUT", "60s"));
        int code = Kvctl.run(line.split(" "), streams);
        return new Ran(code, out.toString(StandardCharsets.UTF_8) + err);
    }
}
