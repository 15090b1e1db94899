package io.quorate.boot.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.boot.exit.ExitCode;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The addresses that a node dials, and those that it tells others to dial. */
class AdvertisedAddressesTest {

    /** gRPC would refuse to dial them, on the event loop. */
    @Test
    void addressesOfOthersThatNobodyCanDialAreRefused() {
        assertRefused("--id n1 --initial-cluster n1=a:1,n2=kv_2:1", "'kv_2:1' is not an address");
        assertRefused("--id n4 --join kv_1:7101", "'kv_1:7101' is not an address");
        assertRefused("--id n4 --join [::g]:7101", "IPv6");
        String six = run("--id n1 --initial-cluster n1=[::1]:1,n2=[::1]:2").firstMembers() + "";
        assertTrue(six.contains("[::1]:2"), six);
    }

    @Test
    void aNodeThatOthersReachSaysSoIfClientsAreSentToTheirOwnMachine() {
        String peers = "--id n4 --join 10.0.0.1:7101 --peer-listen ";
        String loud = AdvertisedAddresses.warnings(run(peers + "10.0.0.4:7201")).toString();
        assertTrue(loud.contains("CANNOT REACH") && loud.contains("127.0.0.1:7101"), loud);
        assertEquals(
                1,
                AdvertisedAddresses.warnings(run(peers + "0.0.0.0:1 --advertise-peer n4:1"))
                        .size());
        for (String fine :
                List.of(
                        "10.0.0.4:7201 --client-listen 0.0.0.0:7101",
                        "10.0.0.4:7201 --advertise-client n4.example:7101",
                        "127.0.0.1:7201",
                        "[::1]:7201")) {
            assertEquals(List.of(), AdvertisedAddresses.warnings(run(peers + fine)), fine);
        }
        String alone = "--id n1 --initial-cluster n1=kv_1:1 --peer-listen 127.0.0.1:1";
        assertTrue(
                AdvertisedAddresses.warnings(run(alone))
                        .getLast()
                        .contains("kv_1:1, which is no valid address"));
    }

    /** This is how the image listens. Nothing in the settings says which host the node has. */
    @Test
    void aNodeThatJoinsOnAllInterfacesSaysSoIfItNamesNoHost() {
        String joins = "--id n4 --join n1:7101 --client-listen 0.0.0.0:7101 --peer-listen ";
        for (String all : List.of("0.0.0.0:7201", "[::]:7201")) {
            for (String more : List.of("", " --advertise-client n4:7101")) {
                String loud = AdvertisedAddresses.warnings(run(joins + all + more)).toString();
                assertTrue(loud.contains("127.0.0.1:7201"), loud);
                assertTrue(loud.contains("KVD_ADVERTISE_PEER"), loud);
            }
            KvdConfig named = run(joins + all + " --advertise-peer n4:7201");
            assertEquals(List.of(), AdvertisedAddresses.warnings(named));
            assertEquals("n4:7101", named.addresses().advertiseClient().toString());
        }
    }

    /** These come from a Service called kvd-0 or kvd-client, beside this container. */
    @Test
    void kubernetesServiceVariablesAreIgnored() {
        Map<String, String> links =
                Map.of(
                        "KVD_0_PORT", "tcp://10.0.0.1:7101",
                        "KVD_0_PORT_7101_TCP_PROTO", "tcp",
                        "KVD_CLIENT_SERVICE_HOST", "10.0.0.1",
                        "KVD_CLIENT_SERVICE_PORT_HTTP", "7301");
        assertInstanceOf(KvdCommandLine.Action.Run.class, KvdCommandLine.read(List.of(), links));
        for (String slip : List.of("KVD_HTTP_PORT", "KVD_CLIENT_LISTENS", "KVD_0")) {
            var refused = KvdCommandLine.read(List.of(), Map.of(slip, "7301"));
            assertInstanceOf(KvdCommandLine.Action.UsageError.class, refused, slip);
        }
    }

    @Test
    void aMovedNodeThatIsNoMemberCausesAWarning() {
        KvdConfig config = run("--moved-to n1=127.0.0.1:1,n7=h:7");
        var members = new TreeMap<>(Map.of(new NodeId("n1"), "h:1"));
        assertEquals(
                List.of("--moved-to names n7, which is not a member: [n1]"),
                AdvertisedAddresses.unknownMovedMembers(config, Members.ofVoters(members)));
        assertEquals(List.of(), AdvertisedAddresses.unknownMovedMembers(config, Members.NONE));
    }

    @Test
    void outOfMemoryHasItsOwnExitCode() {
        assertEquals(ExitCode.HALTED, ExitCode.of(new IllegalStateException("broken")));
        var lacking = new IllegalStateException(new OutOfMemoryError("direct memory"));
        assertEquals(ExitCode.OUT_OF_MEMORY, ExitCode.of(lacking));
    }

    private static KvdCommandLine.Action read(String line) {
        return KvdCommandLine.read(List.of(line.split(" ", -1)), Map.of());
    }

    private static KvdConfig run(String line) {
        return assertInstanceOf(KvdCommandLine.Action.Run.class, read(line)).config();
    }

    private static void assertRefused(String line, String why) {
        var refused = assertInstanceOf(KvdCommandLine.Action.UsageError.class, read(line));
        assertTrue(refused.text().contains(why), refused.text());
    }
}
