package io.quorate.architecture;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;

import io.quorate.boot.config.KvdCommandLine;
import io.quorate.core.NodeId;
import io.quorate.replica.Replica;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks the architecture rules on the server's classes, and that each rule finds its offenders.
 */
class ArchitectureTest {

    /** The classes of the three layers, each as a folder or a jar. */
    private static final List<Path> MAIN =
            List.of(
                    compiled(NodeId.class),
                    compiled(Replica.class),
                    compiled(KvdCommandLine.class));

    private static final Path TEST = compiled(ArchitectureTest.class);
    private static final JavaClasses PRODUCTION = importAll(MAIN);

    /** The production classes together with all offenders. */
    private static final JavaClasses WITH_OFFENDERS = withOffenders();

    static Stream<ArchitectureRule> rules() {
        return ArchitectureRules.all();
    }

    @ParameterizedTest
    @MethodSource("rules")
    void productionCodeFollows(ArchitectureRule rule) {
        rule.rule().check(PRODUCTION);
    }

    @Test
    void packagesFormNoCycle() {
        slices().matching("io.quorate.(**)").should().beFreeOfCycles().check(PRODUCTION);
    }

    @Test
    void productionCodeIsImported() {
        assertTrue(PRODUCTION.contain(KvdCommandLine.class));
        assertTrue(PRODUCTION.contain(NodeId.class));
        assertTrue(PRODUCTION.contain(Replica.class));
        assertTrue(PRODUCTION.stream().noneMatch(type -> type.getName().contains("offender")));
    }

    @TestFactory
    Stream<DynamicTest> everyOffenderIsFound() {
        return rules().flatMap(rule -> {
            String found = details(rule);
            return rule.offenders().stream().map(who -> isFound(rule, who, found));
        });
    }

    private static String details(ArchitectureRule rule) {
        var report = rule.rule().evaluate(WITH_OFFENDERS).getFailureReport();
        return String.join("\n", report.getDetails());
    }

    private static DynamicTest isFound(ArchitectureRule rule, Class<?> offender, String found) {
        return DynamicTest.dynamicTest(
                rule + ": " + offender.getSimpleName(),
                () -> assertTrue(found.contains("<" + offender.getName()), found));
    }

    @ParameterizedTest
    @MethodSource("rules")
    void everyRuleHasAnOffender(ArchitectureRule rule) {
        assertFalse(rule.offenders().isEmpty());
    }

    private static JavaClasses withOffenders() {
        List<Path> paths = new ArrayList<>(MAIN);
        rules().flatMap(rule -> rule.offenders().stream())
                .map(who -> TEST.resolve(who.getName().replace('.', '/') + ".class"))
                .forEach(paths::add);
        return importAll(paths);
    }

    /** Imports by URI, because {@code importPaths} skips jars, and Maven gives modules as jars. */
    private static JavaClasses importAll(List<Path> paths) {
        return new ClassFileImporter()
                .importLocations(paths.stream().map(path -> Location.of(path.toUri())).toList());
    }

    private static Path compiled(Class<?> type) {
        try {
            return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException noPath) {
            throw new IllegalStateException(noPath);
        }
    }
}
