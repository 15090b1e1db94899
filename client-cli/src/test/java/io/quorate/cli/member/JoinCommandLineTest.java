package io.quorate.cli.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.MemberStatus.Peer;
import io.quorate.client.MemberStatus.Standing;
import io.quorate.wire.Address;

import org.junit.jupiter.api.Test;

import java.util.List;

/** The command that starts a node that is to be added, as it is told to the operator. */
final class JoinCommandLineTest {

    private static Peer member(String id, String peer, String client) {
        return new Peer(id, peer, client, false, true, 0, Standing.VOTER, Standing.VOTER, 1);
    }

    private static String command(String peer, Peer... members) {
        return JoinCommandLine.command("n4", Address.parse(peer), List.of(members));
    }

    @Test
    void advertisesAnAddressThatClientsReach() {
        assertEquals(
                "kvd --id n4 --join 10.0.0.1:7101 --peer-listen 10.0.0.4:7201"
                        + " --client-listen 10.0.0.4:7101",
                command("10.0.0.4:7201", member("n1", "10.0.0.1:7201", "10.0.0.1:7101")));
        assertEquals(
                "kvd --id n4 --join [fd00::1]:81 --peer-listen [fd00::4]:80"
                        + " --client-listen [fd00::4]:81",
                command("[fd00::4]:80", member("n1", "[fd00::1]:80", "[fd00::1]:81")));
    }

    @Test
    void aHighClientPortGetsItsHttpPortBelow() {
        assertEquals(
                "kvd --id n4 --join 127.0.0.1:65401 --peer-listen 127.0.0.1:65504"
                        + " --client-listen 127.0.0.1:65404 --http-listen 127.0.0.1:65204",
                command("127.0.0.1:65504", member("n1", "127.0.0.1:65501", "127.0.0.1:65401")));
    }

    @Test
    void besideAnotherMemberItGetsPortsOfItsOwn() {
        assertEquals(
                "kvd --id n4 --join 127.0.0.1:7101,127.0.0.1:7104 --peer-listen 127.0.0.1:7204"
                        + " --client-listen 127.0.0.1:7105 --http-listen 127.0.0.1:7305",
                command(
                        "127.0.0.1:7204",
                        member("n1", "127.0.0.1:7201", "127.0.0.1:7101"),
                        member("n2", "127.0.0.1:7202", "127.0.0.1:7104"),
                        member("n4", "127.0.0.1:7204", "")));
    }

    @Test
    void invalidAddressesAreNotUsedAsExamples() {
        assertEquals(
                "kvd --id n4 --join 10.0.0.1:9 --peer-listen n4:7201 --client-listen n4:7101",
                command(
                        "n4:7201",
                        member("n1", "kv_1:7201", "10.0.0.1:9"),
                        member("n2", "10.0.0.2:7201", "")));
    }
}
