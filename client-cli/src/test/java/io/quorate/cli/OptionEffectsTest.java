package io.quorate.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.base.Interruption;
import io.quorate.client.Bytes;
import io.quorate.client.Fence;
import io.quorate.client.Token;
import io.quorate.client.core.Floors;
import io.quorate.fake.FakeCluster;
import io.quorate.fake.RequestRecorder;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Each option of a command's own does something: {@code option-effects.txt} says what. {@link
 * UnusedOptionsTest} has the options that commands share.
 */
@Timeout(120)
@Tag("slow")
final class OptionEffectsTest {

    /** A line of the file. */
    record Effect(String command, String without, String with, String kind, String evidence) {

        static Effect of(String line) {
            String[] cells = line.split(" *\\| *", 4);
            String[] proof = (cells[3] + " ").split(" ", 2);
            String with = cells[2].replace("~", cells[1]);
            return new Effect(cells[0], cells[1], with, proof[0], proof[1].strip());
        }

        String option() {
            return with.split(" ", 2)[0];
        }
    }

    /** Several options share a line, and some lines take a second. */
    private static final Map<String, String> SHOWN = new HashMap<>();

    @TempDir private Path directory;

    static Stream<Effect> effects() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/option-effects.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(Effect::of);
    }

    @Test
    void everyOptionOfEveryCommandHasALine() throws IOException {
        var lacking = new TreeSet<String>();
        Kvctl.whole(KvctlRun.streams())
                .getSubcommands()
                .values()
                .forEach(each -> list(each, lacking));
        effects().forEach(each -> lacking.remove("kvctl " + each.command() + " " + each.option()));
        assertEquals(Set.of(), lacking);
    }

    private static void list(CommandLine command, Set<String> options) {
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (option.inherited() || option.hidden()) continue;
            options.add(command.getCommandSpec().qualifiedName() + " " + option.longestName());
        }
        command.getSubcommands().values().forEach(each -> list(each, options));
    }

    @ParameterizedTest
    @MethodSource("effects")
    void theOptionHasItsEffect(Effect effect) throws Exception {
        String without = effect.command() + " " + effect.without();
        String with = effect.command() + " " + effect.with();
        if (effect.kind().equals("see")) {
            assertTrue(source(effect.evidence()).contains(effect.option()), with);
        } else if (effect.kind().equals("ends")) {
            assertEndsOnlyWith(effect, without, with);
        } else if (effect.kind().equals("shows")) {
            assertOnlyWith(effect, shown(without), shown(with));
        } else if (!effect.evidence().isEmpty()) {
            assertOnlyWith(effect, sent(without), sent(with));
        } else {
            String plain = sent(without);
            assertEquals(plain, sent(without), "the requests differ by chance: " + without);
            assertNotEquals(plain, sent(with), with);
        }
    }

    private static void assertOnlyWith(Effect effect, String without, String with) {
        var evidence = Pattern.compile(effect.evidence(), Pattern.DOTALL).asPredicate();
        assertFalse(evidence.test(without), effect + ": " + without);
        assertTrue(evidence.test(with), effect + ": " + with);
    }

    /** The line with the option runs twice while the other one does not end. */
    private void assertEndsOnlyWith(Effect effect, String without, String with) throws Exception {
        var end = new Interruption();
        var endless = new FutureTask<>(() -> run(without, end));
        Thread.ofPlatform().daemon().start(endless);
        try {
            for (int i = 0; i < 2; i++) {
                String shown = run(with, new Interruption());
                assertTrue(shown.contains(effect.evidence()), shown);
            }
            assertFalse(endless.isDone(), without);
        } finally {
            end.interrupt();
            endless.get();
        }
    }

    /** The text of the test CLASS#METHOD. */
    private static String source(String name) throws IOException {
        String[] parts = name.split("#", 2);
        String test = parts[0];
        var sources = new StringBuilder();
        for (String module : List.of(".", "../deploy/it", "../server")) {
            try (Stream<Path> files = Files.walk(Path.of(module, "src/test/java"))) {
                for (Path file : files.filter(it -> it.endsWith(test + ".java")).toList())
                    sources.append(Files.readString(file));
            }
        }
        String text = sources.toString();
        int start = text.indexOf("void " + parts[1] + "(");
        assertTrue(start >= 0, "there is no test " + name);
        return text.substring(start, text.indexOf("\n    }\n", start));
    }

    private String sent(String line) throws IOException {
        try (var member = new RequestRecorder()) {
            KvctlRun ran = kvctl(member.address(), line, new Interruption());
            List<String> notes = member.notes();
            assertFalse(notes.isEmpty(), line + ": " + ran.err());
            return notes.toString();
        }
    }

    private String shown(String line) throws IOException {
        if (!SHOWN.containsKey(line)) SHOWN.put(line, run(line, new Interruption()));
        return SHOWN.get(line);
    }

    /** What a line prints, and what it leaves behind. */
    private String run(String line, Interruption end) throws IOException {
        try (var cluster = new FakeCluster(1)) {
            cluster.locksAreTaken = true; // It ignores fences, which verify would find.
            KvctlRun.at(cluster.member(1), "put", "k", "1");
            KvctlRun.at(cluster.member(1), "lease", "grant", "--id", "7", "1h");
            KvctlRun ran = kvctl(cluster.member(1).address(), line, end);
            String left =
                    "exit %d, holds %d keys, saved %d bytes"
                            .formatted(ran.code(), cluster.keyCount(), file().toFile().length());
            return ran.out() + ran.err() + left;
        }
    }

    private Path file() {
        return directory.resolve("file");
    }

    private String saved(String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "", ""), text).toString();
    }

    private KvctlRun kvctl(String address, String line, Interruption end) throws IOException {
        Token token = Token.of(Floors.NONE.afterWrite(new Floors.Place(1, 0, 5)));
        var fence = new Fence("", Bytes.utf8("lock/1"), 1);
        var made =
                Map.of(
                        "SESSION",
                        saved(token.toString()),
                        "PASSWORD",
                        saved("password"),
                        "FENCE",
                        fence.toString(),
                        "FILE",
                        file().toString(),
                        "HISTORY",
                        saved("quorate-history 1\ni 0 0 0 0 10 put k v\ne 0 20 ok 1 stored\n"));
        String[] words =
                Stream.of(line.split(" +"))
                        .map(word -> made.getOrDefault(word, word.replace('_', ' ')))
                        .toArray(String[]::new);
        var environment = Map.of("KVCTL_ENDPOINTS", address, "KVCTL_TIMEOUT", "60s");
        return KvctlRun.until(end, environment, "a\tb\n".getBytes(UTF_8), words);
    }
}
