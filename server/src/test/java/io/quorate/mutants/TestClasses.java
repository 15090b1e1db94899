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
            List.of("server", "client-cli/client", "client-cli/checkers", "client-cli");

    private TestClasses() {}

    /** The class path of this process, and the tests of the client and of kvctl behind it. */
    static String classPath() {
        return Stream.concat(
                        Stream.of(System.getProperty("java.class.path")),
                        MODULES.stream()
                                .map(module -> Mutant.TREE.resolve(module + "/target/test-classes"))
                                .map(Path::toString))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** The full name of a test class. Twins are told apart as in {@code raft/FollowerTest}. */
    static String fullName(String simpleName) throws IOException {
        for (String module : MODULES) {
            Path root = Mutant.TREE.resolve(module + "/src/test/java");
            try (Stream<Path> sources = Files.walk(root)) {
                Optional<Path> found =
                        sources.filter(source -> source.endsWith(simpleName + ".java")).findFirst();
                if (found.isPresent()) {
                    String path = root.relativize(found.get()).toString();
                    return path.replace(".java", "").replace('/', '.');
                }
            }
        }
        throw new IllegalStateException("no test " + simpleName);
    }
}
