package io.quorate.boot.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.auth.oidc.RoleRule;
import io.quorate.boot.config.KvdConfig.LogLevel;
import io.quorate.core.NodeId;
import io.quorate.replica.history.HistoryRetention;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class KvdCommandLineTest {

    private static final String THREE = "n1=127.0.0.1:7201,n2=127.0.0.1:7202,n3=127.0.0.1:7203";

    @TempDir Path directory;

    @Test
    void withoutAnySettingANodeStandsAlone() {
        KvdConfig config = run("");
        assertEquals(new NodeId("n1"), config.id());
        assertEquals("{n1=127.0.0.1:7201}", config.cluster().initialMembers().toString());
        assertEquals(Path.of("quorate-data/n1"), config.node().dataDir());
        assertEquals("127.0.0.1:7101", config.addresses().clientListen().toString());
        assertEquals("127.0.0.1:7201", config.addresses().peerListen().toString());
        assertEquals("127.0.0.1:7301", config.addresses().httpListen().toString());
        assertEquals(Duration.ofMillis(300), config.consensus().electionTimeout());
        assertEquals(Duration.ofMillis(50), config.consensus().heartbeat());
        assertEquals(64L << 20, config.storage().journalSegmentBytes());
        assertEquals(32L << 20, config.storage().storeCacheBytes());
        assertEquals(48L << 20, config.storage().storeMemtableBytes());
        assertEquals(LogLevel.INFO, config.operation().logLevel());
        assertEquals("[n1]", config.firstMembers().voters().toString());
    }

    @Test
    void aNodeThatJoinsHasNoMembersYetAndAsksForItsCluster() {
        KvdConfig config =
                run("--id n4 --join 10.0.0.1:7101,10.0.0.2:7101 --peer-listen 127.0.0.1:7204");
        assertTrue(config.isJoining());
        assertEquals("[10.0.0.1:7101, 10.0.0.2:7101]", config.cluster().join().toString());
        assertTrue(config.firstMembers().isEmpty());
        assertEquals("127.0.0.1:7204", config.advertisePeer().toString());
        assertEquals(5, config.withClusterId(5).cluster().id());
        assertEquals(config.withClusterId(5), config.withClusterId(6).withClusterId(5));
    }

    @Test
    void aNodeThatJoinsIsNoFirstMemberAndHasANameOfItsOwn() {
        assertRefused("--join 10.0.0.1:7101", "--id");
        assertRefused("--id n1 --join 10.0.0.1:7101 --initial-cluster " + THREE, "one of the two");
        assertRefused("--id n4 --join 10.0.0.1:0", "nobody can dial");
        assertRefused("--leader-lease maybe", "neither on nor off");
        assertRefused("--etcd-listen 127.0.0.1:7111", "is not KEYSPACE=HOST:PORT");
        assertRefused("--etcd-listen a=127.0.0.2:7101", "the port of --client-listen");
        assertRefused("--etcd-listen a=127.0.0.1:7111,b=127.0.0.2:7111", "port 7111 twice");
        assertRefused("--etcd-listen a=127.0.0.1:7111,a=127.0.0.1:7112", "names a twice");
    }

    @Test
    void singleSignOnNeedsASafeIssuerAnAudienceAndRoles() {
        String issuer = "--oidc-issuer https://login.example.com";
        String rules = "--oidc-audience kv --oidc-roles ops:a:groups=x=1,web:sub=system:*";
        assertEquals(
                List.of(
                        new RoleRule("ops", "a:groups", "x=1"),
                        new RoleRule("web", "sub", "system:*")),
                run(issuer + " " + rules).users().oidc().orElseThrow().roles());
        assertRefused(issuer, "needs --oidc-audience");
        assertRefused(rules, "needs --oidc-issuer");
        assertRefused("--oidc-issuer http://login.example.com " + rules, "with https");
        assertRefused(issuer + " --oidc-audience kv --oidc-roles ops", "is not ROLE:CLAIM=VALUE");
        assertRefused(issuer + " " + rules + " --oidc-ca missing", "is no file");
    }

    /** The cluster keeps its id, which was made from the first addresses. */
    @Test
    void aMemberThatHasMovedIsAtItsNewAddressInTheSameCluster() {
        String first = "--id n1 --initial-cluster " + THREE;
        KvdConfig moved = run(first + " --moved-to n1=127.0.0.1:7211,n4=kv.example:9");
        assertEquals("127.0.0.1:7211", moved.advertisePeer().toString());
        assertEquals("127.0.0.1:7211", moved.addresses().peerListen().toString());
        assertEquals(clusterId(first), moved.cluster().id());
        assertEquals(run(first).firstMembers(), moved.firstMembers());
        String alone = "--moved-to n1=127.0.0.1:7211";
        assertEquals(clusterId("--id n1"), clusterId(alone));
        assertEquals("127.0.0.1:7211", run(alone).advertisePeer().toString());
        long before = clusterId("--peer-listen 127.0.0.1:7209");
        assertEquals(before, clusterId(alone + " --id n1 --initial-cluster n1=127.0.0.1:7209"));
        String joined = "--id n4 --join 10.0.0.1:7101 --moved-to n4=127.0.0.1:7211";
        assertEquals("127.0.0.1:7211", run(joined).addresses().peerListen().toString());
    }

    @Test
    void aFirstMemberBeginsWithASnapshotAndANodeThatJoinsDoesNot() {
        KvdConfig config = run("--id n1 --restore-from /backup.qs --initial-cluster " + THREE);
        assertEquals(Optional.of(Path.of("/backup.qs")), config.cluster().restoreFrom());
        assertEquals(
                Optional.empty(),
                run("--id n1 --initial-cluster " + THREE).cluster().restoreFrom());
        assertRefused("--id n4 --join 10.0.0.1:7101 --restore-from /backup.qs", "one of the two");
        assertRefused("--id n1 --revision-floor 5", "without --restore-from");
    }

    private static void assertRefused(String line, String why) {
        var refused =
                assertInstanceOf(
                        KvdCommandLine.Action.UsageError.class,
                        KvdCommandLine.read(List.of(line.split(" ", -1)), Map.of()));
        assertEquals(1, refused.problems().size(), refused.text());
        assertTrue(refused.text().contains(why), refused.text());
    }

    @Test
    void everyFlagTakesEffect() {
        KvdConfig config =
                run(
                        "--id n2 --data-dir d --initial-cluster "
                                + THREE
                                + " --cluster-name east --client-listen [::1]:1 --peer-listen"
                                + " 0.0.0.0:2 --http-listen 127.0.0.1:0 --advertise-client"
                                + " kv.example:9 --advertise-peer localhost:7202 --engine raft"
                                + " --election-timeout 2s --heartbeat=100ms --journal-segment-size"
                                + " 96MiB --journal-tail 1GiB --snapshot-rate 8MiB"
                                + " --scrub-rate 1MiB"
                                + " --store-cache-size 1GiB --store-memtable-size 4096KiB"
                                + " --log-level DEBUG --leader-lease on --history-keep 24h");
        assertEquals(
                new HistoryRetention.ByAge(86_400_000_000_000L), config.storage().historyKeep());
        assertTrue(config.consensus().hasLeaderLease());
        assertEquals(new NodeId("n2"), config.id());
        assertEquals(Path.of("d"), config.node().dataDir());
        assertEquals("east", config.cluster().name());
        assertEquals("[::1]:1", config.addresses().clientListen().toString());
        assertEquals("0.0.0.0:2", config.addresses().peerListen().toString());
        assertEquals("127.0.0.1:0", config.addresses().httpListen().toString());
        assertEquals("kv.example:9", config.addresses().advertiseClient().toString());
        assertEquals("127.0.0.1:7202", config.advertisePeer().toString());
        assertEquals("[n1, n2, n3]", config.firstMembers().voters().toString());
        assertEquals(Duration.ofSeconds(2), config.consensus().electionTimeout());
        assertEquals(Duration.ofMillis(100), config.consensus().heartbeat());
        assertEquals(96L << 20, config.storage().journalSegmentBytes());
        assertEquals(1L << 30, config.storage().journalTailBytes());
        assertEquals(8L << 20, config.storage().snapshotBytesPerSecond());
        assertEquals(1L << 20, config.storage().scrubBytesPerSecond());
        assertEquals(1L << 30, config.storage().storeCacheBytes());
        assertEquals(4L << 20, config.storage().storeMemtableBytes());
        assertEquals(LogLevel.DEBUG, config.operation().logLevel());
    }

    @Test
    void aScrubRateOfZeroTurnsScrubsOff() {
        assertEquals(0, run("--id n1 --scrub-rate 0").storage().scrubBytesPerSecond());
        assertRefused("--id n1 --snapshot-rate 0", "'0' is not");
    }

    @Test
    void aMemberListensWhereTheClusterDialsIt() {
        KvdConfig config = run("--id n3 --initial-cluster " + THREE);
        assertEquals("127.0.0.1:7203", config.addresses().peerListen().toString());
    }

    @Test
    void aWildcardIsAdvertisedUnderTheHostOfThePeerAddress() {
        KvdConfig config =
                run(
                        "--id a --initial-cluster a=a.example:7201,b=b.example:7201 --peer-listen"
                                + " 0.0.0.0:7201 --client-listen [::]:7101");
        assertEquals("a.example:7101", config.addresses().advertiseClient().toString());
        assertEquals("a.example:7201", config.advertisePeer().toString());
    }

    @Test
    void aFlagWinsOverTheEnvironmentThatOverTheFileThatOverTheDefault() throws IOException {
        Path file = write("cluster-name: file\nhttp-listen: 127.0.0.1:1\nengine: raft\n");
        var environment = Map.of("KVD_CLUSTER_NAME", "variable", "KVD_HTTP_LISTEN", "127.0.0.1:2");
        var request =
                KvdCommandLine.read(
                        List.of("--config", file.toString(), "--cluster-name", "flag"),
                        environment);
        KvdConfig config = assertInstanceOf(KvdCommandLine.Action.Run.class, request).config();
        assertEquals("flag", config.cluster().name());
        assertEquals("127.0.0.1:2", config.addresses().httpListen().toString());
        assertEquals(Duration.ofMillis(300), config.consensus().electionTimeout());
    }

    @Test
    void theFileCanBeNamedByTheEnvironment() throws IOException {
        Path file = write("id = n7\n");
        var request = KvdCommandLine.read(List.of(), Map.of("KVD_CONFIG", file.toString()));
        assertEquals(
                "n7",
                assertInstanceOf(KvdCommandLine.Action.Run.class, request).config().id().name());
    }

    @Test
    void printedConfigSaysOriginsAndCanBeReadBack() throws IOException {
        Path file = write("heartbeat: 40ms\n");
        var arguments = List.of("--print-config", "--config", file.toString());
        var request = KvdCommandLine.read(arguments, Map.of("KVD_ID", "n9"));
        String printed = assertInstanceOf(KvdCommandLine.Action.Print.class, request).text();
        assertTrue(printed.contains("id: n9"), printed);
        assertTrue(printed.matches("(?s).*heartbeat: 40ms +# kvd.conf line 1\\R.*"), printed);
        assertTrue(printed.matches("(?s).*id: n9 +# KVD_ID\\R.*"), printed);
        assertTrue(printed.matches("(?s).*engine: raft +# default\\R.*"), printed);
        Path again = write(printed);
        assertEquals(
                KvdCommandLine.read(List.of("--config", file.toString()), Map.of("KVD_ID", "n9")),
                KvdCommandLine.read(
                        List.of("--config", again.toString(), "--heartbeat", "40ms"), Map.of()));
    }

    @Test
    void theClusterIdDependsOnlyOnNameAndMembers() {
        long id = clusterId("--id n1 --initial-cluster " + THREE);
        String shuffled = "n3=127.0.0.1:7203,n1=LOCALHOST:7201,n2=127.0.0.1:7202";
        assertEquals(id, clusterId("--id n2 --initial-cluster " + shuffled));
        assertNotEquals(id, clusterId("--id n1 --cluster-name b --initial-cluster " + THREE));
        assertNotEquals(
                id, clusterId("--id n1 --initial-cluster " + THREE.replace("7202", "7302")));
    }

    @Test
    void helpTeachesEverySettingThePrecedenceAndAnExample() {
        String help = assertInstanceOf(KvdCommandLine.Action.Print.class, read("--help")).text();
        for (String flag : KvdHelp.flags()) assertTrue(help.contains(flag), flag);
        assertTrue(help.replaceAll("\\s+", " ").contains("A flag wins over the environment"), help);
        assertTrue(help.contains("kvd --id n3 --initial-cluster $C"), help);
        assertFalse(help.contains("%"), help);
        help.lines().forEach(line -> assertTrue(line.length() <= 100, line));
    }

    @Test
    void theExampleInTheHelpWorks() {
        String help = assertInstanceOf(KvdCommandLine.Action.Print.class, read("--help")).text();
        String cluster = help.lines().filter(line -> line.startsWith("  C=")).findFirst().get();
        var commands = help.lines().filter(line -> line.startsWith("  kvd --id")).toList();
        assertEquals(3, commands.size());
        for (String command : commands) {
            run(command.strip().substring(4).replace("$C", cluster.substring(4)));
        }
    }

    @Test
    void versionIsPrinted() {
        String version =
                assertInstanceOf(KvdCommandLine.Action.Print.class, read("--version")).text();
        assertTrue(version.startsWith("kvd "), version);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    --colour red                       | unknown flag '--colour'
                    --datadir d                        | unknown flag '--datadir'; did you mean --data-dir?
                    --hartbeat=50ms                    | unknown flag '--hartbeat'; did you mean --heartbeat?
                    start                              | unknown argument 'start': kvd takes flags alone
                    --id                               | --id has no value; it wants NAME
                    --id --data-dir d                  | --id has no value; it wants NAME
                    --id n1 --id n1                    | --id is given twice
                    --id=                              | --id: is empty; it wants NAME
                    --id a/b                           | --id: 'a/b' is not a name of 1 to 64
                    --cluster-name é                   | --cluster-name: 'é' is not a name
                    --id n4 --initial-cluster n1=h:1   | --id: 'n4' is not in the initial cluster [n1]
                    --initial-cluster n1=h:1,n2=h:2    | --id: with --initial-cluster, say which of [n1, n2]
                    --initial-cluster n1               | --initial-cluster: 'n1' is not NAME=HOST:PORT
                    --initial-cluster n1=h:1,          | --initial-cluster: '' is not NAME=HOST:PORT
                    --initial-cluster n1=h:1,n1=h:2    | --initial-cluster: names n1 twice
                    --initial-cluster n1=h:1,n2=H:1    | gives n1 and n2 the same address, h:1
                    --initial-cluster n1=[::1]:1,n2=[0::1]:1     | gives n1 and n2 the same address
                    --initial-cluster n1=localhost:1,n2=127.0.0.1:1 | gives n1 and n2 the same address
                    --initial-cluster n1=0.0.0.0:1     | stands for every interface, which nobody can dial
                    --initial-cluster n1=[::]:1        | stands for every interface, which nobody can dial
                    --initial-cluster n1=h:0           | 'h:0' has port 0, which nobody can dial
                    --id a --initial-cluster a=h:1,b=h:2,c=h:3,d=h:4,e=h:5,f=h:6,g=h:7,h=h:8,i=h:9,j=h:10 | the most is 9
                    --initial-learners n2              | names a node that is not in --initial-cluster
                    --peer-listen 127.0.0.1:0          | has port 0, but the other members must know the port
                    --client-listen 127.0.0.1:0        | has port 0: add --advertise-client, or nobody can be told
                    --client-listen 127.0.0.1          | '127.0.0.1' has no port: write HOST:PORT
                    --client-listen 127.0.0.1:         | '127.0.0.1:' has no port: write HOST:PORT
                    --client-listen :7101              | has no host: write 0.0.0.0:7101 for every interface
                    --client-listen 127.0.0.1:65536    | a port that is not a number from 0 to 65535
                    --client-listen 127.0.0.1:-1       | a port that is not a number from 0 to 65535
                    --client-listen 127.0.0.1:http     | a port that is not a number from 0 to 65535
                    --client-listen 127.0.0.1:٧١       | a port that is not a number from 0 to 65535
                    --client-listen 127.0.0.256:1      | has neither an IPv4 address nor a DNS name as host
                    --client-listen 127.1:1            | has neither an IPv4 address nor a DNS name as host
                    --client-listen a..b:1             | has neither an IPv4 address nor a DNS name as host
                    --client-listen ::1:7101           | write an IPv6 address in brackets, as in [::1]:7101
                    --client-listen [::g]:1            | has no valid IPv6 address in its brackets
                    --client-listen http://h:1         | leave out the scheme and the path
                    --client-listen no-such-host.invalid:1 | --client-listen: the host 'no-such-host.invalid' is not known
                    --client-listen 127.0.0.1:7301     | --http-listen: 127.0.0.1:7301 is taken by --client-listen
                    --client-listen 0.0.0.0:7201       | --peer-listen: 127.0.0.1:7201 is taken by --client-listen 0.0.0.0:7201
                    --http-listen localhost:7201       | --http-listen: localhost:7201 is taken by --peer-listen
                    --id n1 --initial-cluster n1=127.0.0.1:1 --peer-listen 127.0.0.1:2 | add --advertise-peer 127.0.0.1:1
                    --id n1 --initial-cluster n1=h:1 --advertise-peer h:2 | h:2 contradicts --initial-cluster, which says h:1
                    --id n1 --initial-cluster n1=h:1 --advertise-peer h:2 | if this node has moved, add --moved-to n1=h:2
                    --id n1 --initial-cluster n1=h:1 --moved-to n1=h:2 --advertise-peer h:1 | h:1 contradicts --moved-to, which says h:2
                    --moved-to n1                      | --moved-to: 'n1' is not NAME=HOST:PORT
                    --moved-to n2=kv_2:1               | --moved-to: 'kv_2:1' is not an address
                    --moved-to n1=0.0.0.0:1            | stands for every interface, which nobody can dial
                    --moved-to n1=h:1,n2=h:1           | gives n1 and n2 the same address, h:1
                    --engine Paxos                     | --engine: 'Paxos' is not an engine; use raft or paxos
                    --engine zab                       | --engine: 'zab' is not an engine; use raft or paxos
                    --heartbeat 50                     | --heartbeat: '50' is not a number and a unit
                    --heartbeat -50ms                  | --heartbeat: '-50ms' is not a number and a unit
                    --heartbeat NaN                    | --heartbeat: 'NaN' is not a number and a unit
                    --heartbeat 1,5s                   | --heartbeat: '1,5s' is not a number and a unit
                    --heartbeat 1w                     | --heartbeat: '1w' is not a number and a unit
                    --history-keep 1w                  | --history-keep: '1w' is not a number and a unit
                    --history-keep 999ms               | --history-keep: '999ms' is not from 1s to 876000h
                    --history-keep 876001h             | --history-keep: '876001h' is not from 1s to 876000h
                    --history-keep -5                  | --history-keep: '-5' is not a number and a unit
                    --history-keep 00                  | --history-keep: '00' is not a number and a unit
                    --heartbeat 0ms                    | --heartbeat: '0ms' is too short: 5ms is the least
                    --heartbeat 150ms                  | --election-timeout: 300ms is not more than twice the heartbeat of 150ms
                    --election-timeout 0s              | --election-timeout: 0s is not more than twice the heartbeat of 50ms
                    --election-timeout 61s             | --election-timeout: '61s' is too long: 60s is the most
                    --election-timeout 999999999999m   | too long
                    --journal-segment-size 64          | '64' is not a whole number and a unit of B, KiB, MiB or GiB
                    --journal-segment-size 64MB        | '64MB' is not a whole number and a unit of B, KiB, MiB or GiB
                    --journal-segment-size 1MiB        | '1MiB' is not from 8MiB to 1GiB
                    --journal-segment-size 999999999999GiB | is not a whole number and a unit
                    --store-cache-size 0B              | '0B' is not from 4MiB to 64GiB
                    --journal-tail 1KiB                | '1KiB' is not from 1MiB to 1024GiB
                    --snapshot-rate 1KiB               | '1KiB' is not from 64KiB to 64GiB
                    --store-memtable-size -1MiB        | '-1MiB' is not a whole number and a unit
                    --log-level loud                   | the levels are error, warn, info, debug, trace
                    --data-dir /proc/version           | --data-dir: '/proc/version' is not a directory
                    --config /no/such                  | cannot read the config file '/no/such': it does not exist
                    --config /proc                     | cannot read the config file '/proc': it is a directory
                    """)
    void aBadFlagIsRefusedWithAReason(String arguments, String reason) {
        var refused = assertInstanceOf(KvdCommandLine.Action.UsageError.class, read(arguments));
        assertTrue(refused.text().contains(reason), refused.text());
        assertTrue(refused.text().startsWith("kvd: "), refused.text());
        assertEquals(1, refused.problems().size(), refused.text());
    }

    @Test
    void allProblemsAreReportedAtOnce() {
        var refused =
                assertInstanceOf(
                        KvdCommandLine.Action.UsageError.class,
                        KvdCommandLine.read(
                                List.of("--id", "a b", "--heartbeat", "x", "--engine", "zab"),
                                Map.of("KVD_DATADIR", "d")));
        assertEquals(4, refused.problems().size(), refused.text());
    }

    @Test
    void controlCharactersNeverReachTheTerminal() {
        for (String evil : List.of("n\u001b[31m1", "n1\n", "n\u00851")) {
            var refused =
                    assertInstanceOf(
                            KvdCommandLine.Action.UsageError.class,
                            KvdCommandLine.read(List.of("--id", evil), Map.of()));
            String problem = refused.problems().getFirst();
            assertTrue(problem.contains("control character"), problem);
            assertTrue(problem.chars().noneMatch(Character::isISOControl), problem);
        }
    }

    @Test
    void anUnknownVariableIsRefusedBecauseATypoWouldGoUnnoticed() {
        var refused =
                assertInstanceOf(
                        KvdCommandLine.Action.UsageError.class,
                        KvdCommandLine.read(List.of(), Map.of("KVD_INITIAL_CLUSTERS", THREE)));
        assertEquals(
                List.of(
                        "unknown environment variable 'KVD_INITIAL_CLUSTERS'; did you mean"
                                + " KVD_INITIAL_CLUSTER?"),
                refused.problems());
    }

    @Test
    void variablesOfKubernetesAndOfTheLauncherAreLeftAlone() {
        var request =
                KvdCommandLine.read(
                        List.of(),
                        Map.of(
                                "KVD_SERVICE_HOST",
                                "10.0.0.1",
                                "KVD_PORT_7101_TCP",
                                "tcp://10.0.0.1:7101",
                                "KVD_JAVA_OPTS",
                                "-Xmx1g",
                                "HOME",
                                "/root"));
        assertInstanceOf(KvdCommandLine.Action.Run.class, request);
    }

    private Path write(String text) throws IOException {
        Path file = Files.createTempDirectory(directory, "c").resolve("kvd.conf");
        return Files.writeString(file, text);
    }

    private static KvdCommandLine.Action read(String arguments) {
        List<String> words = arguments.isEmpty() ? List.of() : List.of(arguments.split(" +"));
        return KvdCommandLine.read(words, Map.of());
    }

    private static long clusterId(String arguments) {
        return run(arguments).cluster().id();
    }

    @Test
    void extractingAKeyspaceTakesThreeOperands() {
        assertEquals(
                new KvdCommandLine.Action.ExtractKeyspace(Path.of("all"), "orders", Path.of("one")),
                read("extract-keyspace all orders one"));
        assertEquals(
                new KvdCommandLine.Action.UsageError(
                        List.of("extract-keyspace wants BACKUP KEYSPACE FILE")),
                read("extract-keyspace all"));
    }

    @Test
    void anInspectionNeedsOnlyADirectoryAndDoesNothingElse() {
        assertEquals(
                new KvdCommandLine.Action.Inspect(run("--data-dir d"), false, false),
                read("--inspect --data-dir d"));
        assertEquals(
                new KvdCommandLine.Action.Inspect(run("--id n2"), true, false),
                read("--inspect --id n2"));
        assertEquals(
                new KvdCommandLine.Action.UsageError(
                        List.of("--inspect and --sole-survivor exclude each other")),
                read("--inspect --sole-survivor"));
    }

    private static KvdConfig run(String arguments) {
        return switch (read(arguments)) {
            case KvdCommandLine.Action.Run run -> run.config();
            case KvdCommandLine.Action.MakeSoleSurvivor survive -> survive.config();
            case KvdCommandLine.Action.Inspect inspect -> inspect.config();
            case KvdCommandLine.Action.CheckBackup other -> throw new AssertionError(other);
            case KvdCommandLine.Action.ExtractKeyspace other -> throw new AssertionError(other);
            case KvdCommandLine.Action.Print print -> throw new AssertionError(print.text());
            case KvdCommandLine.Action.UsageError refused ->
                    throw new AssertionError(refused.text());
        };
    }
}
