package io.quorate.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.output.ExitCode;
import io.quorate.client.Token;
import io.quorate.client.core.Floors;
import io.quorate.fake.RequestRecorder;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * An option that is taken and does nothing misleads: 'delete --revision 2 k' would remove the key
 * of today. So every command, with every option that all commands inherit, either does something
 * else than without it or refuses it. What it does is what members are sent and what it prints.
 */
@Tag("slow")
final class UnusedOptionsTest {

    /**
     * Each of the whole tree's commands, as it may be called: a line for each thing that it does.
     */
    private static final Map<String, List<String>> EXAMPLES = new LinkedHashMap<>();

    static {
        example("put", "k v");
        example("get", "k");
        example("delete", "k", "--prefix k");
        example("resolve", "k v");
        example("incr", "k");
        example("sadd", "k v");
        example("srem", "k v");
        example("smembers", "k");
        example("ls", "a");
        example("range", "a b", "--count a b");
        example("watch", "k");
        example("session", "show TOKEN", "merge TOKEN TOKEN");
        example("txn", "put#k#v");
        example("lease grant", "1h");
        example("lease keep-alive", "7", "--once 7");
        example("lease list", "");
        example("lease revoke", "7");
        example("lease ttl", "7");
        example("keyspace create", "x");
        example("keyspace alter", "x --max-keys 5");
        example("keyspace delete", "x");
        example("keyspace describe", "x");
        example("keyspace list", "");
        example("keyspace recover", "x");
        example("keyspace repair", "x");
        example("keyspace restore", "FILE");
        example("keyspace save", "x FILE");
        example("keyspace rebalance", "");
        example("transactions list", "");
        example("standby status", "");
        example("standby losses", "");
        example("standby switchover", "west");
        example("standby promote", "west");
        example("placement pause", "");
        example("placement resume", "");
        example("placement voters", "3");
        example("placement recover", "n2");
        example("member drain", "n2", "--cancel n2");
        example("group move", "2 n1 n2", "--cancel 2");
        example("group set-copies", "2 3");
        example("group list", "");
        example("group describe", "2");
        example("group transfer-leader", "2", "x n2");
        example("compact", "5");
        example("lock", "k", "k true");
        example("elect", "k v", "--listen k", "--listen --once k");
        example("status", "");
        example("health", "");
        example("doctor", "");
        example("top", "--count 1");
        example("member list", "");
        example("member add", "n4=10.0.0.4:7201");
        example("member can-stop", "n2");
        example("member remove", "n2", "n2 --dry-run");
        example("member replace", "n2 n4=10.0.0.4:7201");
        example("member promote", "n4");
        example("member write-quorum", "2");
        example("member update", "n2=10.0.0.4:7201");
        example("transfer-leader", "", "n2");
        example("backup save", "FILE");
        example("backup list", "FILE");
        example("backup delete", "FILE --history unknown");
        example("backup verify", "FILE");
        example("backup restore", "FILE");
        example("backup fetch", "FILE FILE");
        example("snapshot", "save FILE", "status FILE");
        example("export", "");
        example("import", "FILE");
        example("rewind", "--to-revision 1 --prefix k");
        example("digest", "");
        example(
                "bench",
                "get --no-load --keys 1 --seconds 1 --clients 1",
                "put --keys 1 --seconds 1 --clients 1");
        example("verify", "--seconds 1 --clients 1 --keys 1 --seed 1");
        example("cert dev", "NEW n1=localhost");
        example("cert node", "--force CA n1=localhost");
        example("cert user", "--force CA app");
        example("auth enable", "--no-password");
        example("auth disable", "");
        example("auth status", "");
        example("user add", "a --no-password");
        example("user delete", "a");
        example("user list", "");
        example("user passwd", "a --no-password");
        example("user sign-out", "a");
        example("user grant-role", "a r");
        example("user set-home", "a k");
        example("user revoke-role", "a r");
        example("user create-key", "a k");
        example("user delete-key", "a k");
        example("user revoke-cert", "FINGERPRINT");
        example("role add", "r");
        example("role delete", "r");
        example("role list", "");
        example("role grant", "r read k");
        example("role revoke", "r read k");
        example("shell", "");
        example("playground", "--status");
        example("completion", "bash");
        example("version", "");
    }

    /** 'verify' looks for all members before it asks for a key, and here it finds none. */
    private static final Set<String> SEEN_LATER = Set.of("verify --keyspace");

    /**
     * For each option, a value that passes the parser and fails where it is used, and the message.
     */
    private static final Map<String, List<String>> REFUSED_VALUES =
            Map.of(
                    "--endpoints", List.of("noport", "not host:port"),
                    "--timeout", List.of("0s", "a timeout is from"),
                    "--tls-dir", List.of("none", "none/ca.crt: does not exist"),
                    "--user", List.of("a:b", "--user takes only a name"),
                    "--password-file", List.of("none", "--password-file needs --user"),
                    "--key-file", List.of("none", "none: there is no such file"),
                    "--context", List.of("none", "there is no context"));

    private static void example(String command, String... arguments) {
        EXAMPLES.put(command, List.of(arguments));
    }

    @TempDir Path directory;
    private int directories;

    private final RequestRecorder one = new RequestRecorder();

    @AfterEach
    void stop() {
        one.close();
    }

    /** The result of one run, without what depends on ports and times. */
    private record Done(KvctlRun ran, List<String> notes) {

        boolean refuses(String option) {
            return ran.code() == ExitCode.USAGE && ran.err().contains(option) && notes.isEmpty();
        }

        String words() {
            return ran.code() + ran.out() + ran.err() + notes;
        }
    }

    private Done kvctl(String command, String example, String... more) {
        List<String> all = new ArrayList<>();
        all.addAll(List.of(command.split(" ")));
        all.addAll(List.of(more));
        for (String word : example.split(" ", -1)) {
            if (word.isEmpty()) continue;
            all.add(
                    switch (word) {
                        case "TOKEN" -> TOKEN;
                        case "FINGERPRINT" -> "0".repeat(64);
                        case "FILE" -> directory.resolve("none").toString();
                        case "NEW" -> directory.resolve("new" + ++directories).toString();
                        case "CA" -> directory.resolve("new1").toString();
                        default -> word.replace('#', ' ');
                    });
        }
        byte[] in = "get k\n".getBytes(StandardCharsets.US_ASCII);
        KvctlRun ran =
                KvctlRun.with(
                        Map.of("KVCTL_ENDPOINTS", one.address()), in, all.toArray(String[]::new));
        return new Done(ran, one.notes());
    }

    private static final String TOKEN =
            Token.of(Floors.NONE.afterWrite(new Floors.Place(1, 0, 5))).toString();

    @Test
    @Timeout(300)
    void isUsedOrRefused() {
        Map<String, String> options = new LinkedHashMap<>();
        options.put("--output", "json");
        options.put("--keyspace", "elsewhere");
        options.put("--consistency", "eventual");
        options.put("--revision", "2");
        options.put("--max-staleness", "2s");
        var ignored = new ArrayList<String>();
        EXAMPLES.forEach((command, examples) -> {
            for (String example : examples) {
                Done plain = kvctl(command, example);
                options.forEach((option, value) -> {
                    Done with = kvctl(command, example, option, value);
                    if (with.refuses(option)) return;
                    if (!with.words().equals(plain.words())) return;
                    if (SEEN_LATER.contains(command + " " + option)) return;
                    ignored.add(command + " " + example + " " + option);
                });
            }
        });
        assertEquals("", String.join("\n", ignored));
    }

    /** Every command takes these options. Those that list them give them to their client. */
    @Test
    void theOptionsThatNameTheClusterReachTheClient() {
        CommandLine whole = Kvctl.whole(KvctlRun.streams());
        EXAMPLES.forEach((command, examples) -> {
            CommandLine listing = whole;
            for (String name : command.split(" ", -1)) {
                listing = listing.getSubcommands().get(name);
            }
            for (var option : REFUSED_VALUES.entrySet()) {
                if (listing.getCommandSpec().findOption(option.getKey()).hidden()) continue;
                KvctlRun ran =
                        kvctl(
                                        command,
                                        examples.getFirst(),
                                        option.getKey(),
                                        option.getValue().getFirst())
                                .ran();
                assertTrue(
                        ran.err().contains(option.getValue().getLast()),
                        command + ": " + ran.err());
            }
        });
    }

    @Test
    void whatATaskOfACommandDoesNotUseIsRefused() {
        for (String line :
                List.of(
                        "elect --listen --ttl 5s k",
                        "lock --grace 5s k",
                        "verify --check run.history --seconds 5",
                        "bench put --no-load",
                        "bench load --seconds 5")) {
            KvctlRun ran = KvctlRun.kvctl((line + " --endpoints " + one.address()).split(" "));
            assertEquals(ExitCode.USAGE, ran.code(), line);
            assertTrue(ran.err().contains(" has no effect "), ran.err());
            assertEquals(List.of(), one.notes());
        }
    }

    /** As scripts have it that call every command in one way. */
    @Test
    void whereTheClusterIsMayBeSaidAnywhere() {
        String[] where = {"--endpoints", one.address(), "--timeout", "9s"};
        assertEquals(0, KvctlRun.kvctl(("version " + String.join(" ", where)).split(" ")).code());
        String[] general = {"--endpoints", one.address(), "--timeout", "9s", "-o", "json"};
        for (String command : new String[] {"version", "session show " + TOKEN}) {
            KvctlRun ran = KvctlRun.kvctl((String.join(" ", general) + " " + command).split(" "));
            assertEquals(0, ran.code(), ran.err());
        }
        for (String wrong : new String[] {"--revision 2 delete k", "--keyspace a member list"}) {
            KvctlRun ran = KvctlRun.kvctl((String.join(" ", general) + " " + wrong).split(" "));
            assertEquals(2, ran.code(), ran.err());
            assertEquals(List.of(), one.notes());
        }
    }

    @Test
    void everyCommandOfTheTreeHasItsExample() {
        var found = new TreeSet<String>();
        collect("", Kvctl.whole(KvctlRun.streams()).getSubcommands(), found);
        assertEquals(found, new TreeSet<>(EXAMPLES.keySet()));
        assertTrue(found.size() > 30);
    }

    private static void collect(
            String above, Map<String, CommandLine> commands, Collection<String> into) {
        commands.forEach((name, command) -> {
            if (command.getSubcommands().isEmpty()) into.add(above + name);
            else collect(above + name + " ", command.getSubcommands(), into);
        });
    }
}
