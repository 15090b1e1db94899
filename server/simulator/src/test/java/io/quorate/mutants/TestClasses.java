package io.quorate.mutants;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The classes of unit tests of all modules, as this build has compiled them. */
final class TestClasses {

    private static final List<String> MODULES =
            List.of(
                    "server/core",
                    "server/replica",
                    "server",
                    "server/simulator",
                    "client-cli/client",
                    "client-cli/checkers",
                    "client-cli");

    /** A test class by its full name, and the directory of its module, in which it runs. */
    record TestClass(String name, Path module) {}

    private TestClasses() {}

    /** The class path of this process, and the tests of all modules behind it. */
    static String classPath() {
        return Stream.concat(
                        Stream.of(System.getProperty("java.class.path")),
                        MODULES.stream()
                                .map(module -> Mutant.TREE.resolve(module + "/target/test-classes"))
                                .map(Path::toString))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Finds a test class. Twins are told apart as in {@code raft/FollowerTest}. */
    static TestClass find(String simpleName) throws IOException {
        for (String module : MODULES) {
            Path root = Mutant.TREE.resolve(module + "/src/test/java");
            try (Stream<Path> sources = Files.walk(root)) {
                Optional<Path> found =
                        sources.filter(source -> source.endsWith(simpleName + ".java")).findFirst();
                if (found.isPresent()) {
                    String path = root.relativize(found.get()).toString();
                    return new TestClass(
                            path.replace(".java", "").replace('/', '.'),
                            Mutant.TREE.resolve(module));
                }
            }
        }
        throw new IllegalStateException("no test " + simpleName);
    }
}
