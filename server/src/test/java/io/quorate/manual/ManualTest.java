package io.quorate.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

/** Every link, test and command that a page of the manual names exists. */
class ManualTest {

    /** The tree, from this module's directory, where tests run. */
    private static final Path TREE = Path.of("").toAbsolutePath().getParent();

    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern ELSEWHERE = Pattern.compile("[a-z]+:.*");

    /** SomeTest stands for any. */
    private static final Pattern TEST =
            Pattern.compile("\\b(?!SomeTest\\b)[A-Z]\\w*[a-z0-9](Test|IT)\\b");

    @Test
    void everythingThatThePagesNameExists() throws IOException {
        Set<String> tests = tests();
        List<String> wrong = new ArrayList<>();
        for (Path file : pages()) wrong.addAll(problems(MarkdownPage.read(file), tests));
        assertTrue(wrong.isEmpty(), () -> "\n" + String.join("\n", wrong) + "\n");
    }

    /** Otherwise their commands would not be checked. */
    @ParameterizedTest
    @ValueSource(strings = {"operating.md", "operators/when-things-break.md"})
    void theCommandsOfAPageAreRead(String page) throws IOException {
        int found = MarkdownPage.read(TREE.resolve("docs").resolve(page)).commands().size();
        assertTrue(found > 2, () -> "only " + found);
    }

    @Test
    void whatDoesNotExistIsFound(@TempDir Path directory) throws IOException {
        Files.writeString(
                directory.resolve("other.md"), "# Other\n## A `b`, and c\n## A b and c\n");
        Path file = directory.resolve("page.md");
        Files.writeString(
                file,
                """
                # Page
                [file](gone.md), [here](#page), [there](other.md#a-b-and-c-1), [no](other.md#d)
                `ManualTest` and `GoneTest`
                ```sh
                kvctl put key 'a value' | kvctl get --gone key   # a comment
                FILE=$(kvctl lease gone) kvd --nowhere 1
                kvctl lock jobs -- sh -c 'kvctl putt' && kvctl range ...
                ```
                ```console
                $ kvctl get
                # exit code 2
                $ kvctl get
                ```
                """);
        assertEquals(
                List.of(
                        "page.md:2: no file has this name: gone.md",
                        "page.md:2: no heading has this anchor: other.md#d",
                        "page.md:3: no test has this name: GoneTest",
                        "page.md:5: kvctl get --gone key: Unknown option: '--gone'",
                        "page.md:6: kvctl lease gone: Unmatched argument at index 1: 'gone'",
                        "page.md:6: kvd --nowhere 1: unknown flag '--nowhere'",
                        "page.md:7: kvctl putt: Unmatched argument at index 0: 'putt'",
                        "page.md:12: kvctl get: Missing required parameter: 'KEY'"),
                problems(MarkdownPage.read(file), Set.of("ManualTest")));
    }

    /** The page for contributors shows a whole command of kvctl, to be copied. */
    @Test
    void theExampleOfACommandCompiles(@TempDir Path directory) throws IOException {
        String page = Files.readString(TREE.resolve("CONTRIBUTING.md"));
        int begin = page.indexOf("package io.quorate.cli.kv;");
        String example = page.substring(begin, page.indexOf("```", begin));
        String name = "ExistsCommand";
        assertTrue(example.contains("class " + name), example);
        Path source = Files.writeString(directory.resolve(name + ".java"), example);
        var messages = new ByteArrayOutputStream();
        String[] arguments = {
            "-proc:none",
            "-cp",
            System.getProperty("java.class.path"),
            "-d",
            directory.toString(),
            source.toString()
        };
        int result = ToolProvider.getSystemJavaCompiler().run(null, messages, messages, arguments);
        assertEquals(0, result, messages::toString);
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> root = Files.list(TREE);
                Stream<Path> docs = Files.walk(TREE.resolve("docs"))) {
            return Stream.concat(root, docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }

    private static Set<String> tests() throws IOException {
        var names = new HashSet<String>();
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
                        "deploy/it")) {
            try (Stream<Path> files = Files.walk(TREE.resolve(module).resolve("src/test/java"))) {
                files.map(file -> file.getFileName().toString())
                        .filter(name -> name.endsWith("Test.java") || name.endsWith("IT.java"))
                        .forEach(name -> names.add(name.replace(".java", "")));
            }
        }
        return names;
    }

    /** Each with its file and line. */
    private static List<String> problems(MarkdownPage page, Set<String> tests) throws IOException {
        List<Problem> found = new ArrayList<>();
        for (int i = 0; i < page.lines().size(); i++) {
            String line = page.lines().get(i);
            for (MatchResult link : LINK.matcher(line).results().toList()) {
                for (String problem : deadEnd(page, link.group(1))) {
                    found.add(new Problem(i + 1, problem));
                }
            }
            for (MatchResult test : TEST.matcher(line).results().toList()) {
                if (tests.contains(test.group())) continue;
                found.add(new Problem(i + 1, "no test has this name: " + test.group()));
            }
        }
        for (ScriptParser.Command command : page.commands()) {
            for (String problem : CommandLineChecker.problems(command.words())) {
                found.add(new Problem(command.line(), problem));
            }
        }
        return found.stream()
                .sorted(Comparator.comparingInt(Problem::line))
                .map(problem -> page.name() + ":" + problem.line() + ": " + problem.text())
                .toList();
    }

    /** Why a link leads nowhere; nothing if it leads somewhere, or out of the tree. */
    private static List<String> deadEnd(MarkdownPage page, String link) throws IOException {
        if (ELSEWHERE.matcher(link).matches()) return List.of();
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page.file() : page.file().resolveSibling(parts[0]);
        if (!Files.exists(target)) return List.of("no file has this name: " + link);
        if (parts.length == 1 || MarkdownPage.read(target).anchors().contains(parts[1]))
            return List.of();
        return List.of("no heading has this anchor: " + link);
    }

    private record Problem(int line, String text) {}
}
