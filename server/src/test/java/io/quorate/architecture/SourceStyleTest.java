package io.quorate.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks style rules that the compiler and the formatter do not, in the sources of every module.
 */
class SourceStyleTest {

    /** The tree, from this module's directory, where tests run. */
    private static final Path TREE = Path.of("").toAbsolutePath().getParent();

    private static final int COLUMNS_MAX = 100;

    /** These name what they forbid. */
    private static final String THESE_RULES =
            "/architecture/(SourceStyleTest|DeterminismCondition)\\.java";

    /**
     * A pattern that no source may contain.
     *
     * @param why what to do instead
     * @param forbidden found within a line
     * @param where the files it applies to
     * @param except files it does not apply to, each for a reason
     * @param offence a line that must be found
     */
    record Rule(String why, Pattern forbidden, Pattern where, Pattern except, String offence) {

        static Rule of(String why, String forbidden, String where, String except, String offence) {
            return new Rule(
                    why,
                    Pattern.compile(forbidden),
                    Pattern.compile(where),
                    Pattern.compile(THESE_RULES + (except.isEmpty() ? "" : "|" + except)),
                    offence);
        }

        boolean holdsFor(String file) {
            return where.matcher(file).find() && !except.matcher(file).find();
        }

        boolean finds(String line) {
            return forbidden.matcher(line).find();
        }

        @Override
        public String toString() {
            return why;
        }
    }

    private static final String EVERYWHERE = "\\.java$";
    private static final String MAIN = "/src/main/";
    private static final String SERVER = "^server/((core|replica)/)?src/main/";
    private static final String TESTS = "/src/test/";

    /** Where a thread ends, and so where the last failure is written down. */
    private static final String THREAD_ENDS =
            "/adapter/(loop|file)/|/architecture/|/boot/(Main|Node|GroupHost)\\.java$";

    static Stream<Rule> rules() {
        return Stream.of(
                Rule.of(
                        "an open end is an issue, not a comment",
                        "\\b(TODO|FIXME|XXX)\\b",
                        EVERYWHERE,
                        "",
                        "// TODO: later"),
                Rule.of(
                        "history says who wrote it",
                        "@author",
                        EVERYWHERE,
                        "",
                        " * @author somebody"),
                Rule.of(
                        "nobody sleeps",
                        "Thread\\s*\\.\\s*sleep|TimeUnit\\.\\w+\\.sleep",
                        MAIN,
                        "/deploy/rivals/",
                        "Thread.sleep(1);"),
                Rule.of(
                        "a server logs; only its start prints",
                        "System\\.(out|err)\\b|printStackTrace",
                        SERVER,
                        "/boot/(Main|log/Logging)\\.java$|/adapter/(loop|file)/",
                        "System.out.println();"),
                Rule.of(
                        "only a start ends the process",
                        "System\\.exit|Runtime\\.getRuntime\\(\\)\\.(exit|halt)",
                        SERVER,
                        "/boot/(Main|Node)\\.java$",
                        "System.exit(1);"),
                Rule.of(
                        "a catch names what it expects",
                        "catch \\((final )?([\\w.]+ \\| )*(Exception|RuntimeException|Throwable"
                                + "|Error)( \\|| \\w)",
                        SERVER,
                        THREAD_ENDS,
                        "} catch (Exception e) {"),
                Rule.of(
                        "a broken invariant is caught where a thread ends, and nowhere else",
                        "catch \\([^)]*InvariantViolation",
                        SERVER,
                        THREAD_ENDS,
                        "} catch (InvariantViolation broken) {"),
                Rule.of(
                        "a test that is off says why",
                        "@Disabled(?!\\(\")",
                        TESTS,
                        "",
                        "@Disabled"),
                Rule.of(
                        "core and replica are tested without mocks",
                        "mockito|easymock",
                        EVERYWHERE,
                        "",
                        "import org.mockito.Mockito;"));
    }

    @ParameterizedTest
    @MethodSource("rules")
    void everySourceFollows(Rule rule) throws IOException {
        List<String> found = new ArrayList<>();
        for (Path source : sources()) {
            String name = name(source);
            if (!rule.holdsFor(name)) continue;
            List<String> lines = Files.readAllLines(source);
            for (int i = 0; i < lines.size(); i++) {
                if (rule.finds(lines.get(i))) found.add(name + ":" + (i + 1) + " " + lines.get(i));
            }
        }
        assertEquals(List.of(), found, rule.why());
    }

    @ParameterizedTest
    @MethodSource("rules")
    void everyRuleFindsItsOffence(Rule rule) {
        assertTrue(rule.finds(rule.offence()));
        assertFalse(rule.finds("    var commands = store.read(key);"));
    }

    /** Text blocks are exempt, because a line break would spoil their tables and commands. */
    @Test
    void noLineIsTooWide() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path source : sources()) {
            List<String> lines = Files.readAllLines(source);
            boolean inTextBlock = false;
            for (int i = 0; i < lines.size(); i++) {
                String line = lines.get(i);
                if (line.contains("\"\"\"")) inTextBlock = !inTextBlock;
                if (line.startsWith("import ")) continue; // the formatter never breaks one
                if (!inTextBlock && line.codePointCount(0, line.length()) > COLUMNS_MAX) {
                    found.add(name(source) + ":" + (i + 1));
                }
            }
        }
        assertEquals(List.of(), found);
    }

    @Test
    void theSourcesAreFound() throws IOException {
        var names = sources().stream().map(SourceStyleTest::name).toList();
        assertTrue(names.contains("server/core/src/main/java/io/quorate/core/NodeId.java"));
        assertTrue(names.stream().anyMatch(name -> name.contains(TESTS)));
    }

    private static String name(Path source) {
        return TREE.relativize(source).toString();
    }

    private static List<Path> sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module :
                List.of(
                        "client-cli/client",
                        "client-cli/testkit",
                        "client-cli/spring-boot-starter",
                        "client-cli",
                        "server/core",
                        "server/replica",
                        "server",
                        "server/simulator",
                        "server/embedded",
                        "client-cli/checkers",
                        "deploy/it",
                        "deploy/bench/rivals",
                        "proto")) {
            Path home = TREE.resolve(module).resolve("src");
            if (!Files.isDirectory(home)) continue;
            try (Stream<Path> paths = Files.walk(home)) {
                paths.filter(path -> path.toString().endsWith(".java"))
                        .sorted()
                        .forEach(sources::add);
            }
        }
        return sources;
    }
}
