package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.ReleasedDistribution;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.filter.JavadocLikePackageFilter;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiField;
import japicmp.model.JApiHasAccessModifier;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the public classes of the Java client, and the messages and services, with those of each
 * release. Programs that were written for one must still compile, and must still run without being
 * compiled again. The comparison does not see two things that need an edit before they compile
 * again: a pattern of a record that has grown, and a switch without a default over an enum that
 * has.
 */
class ClientApiIT {

    private static final List<String> PACKAGES =
            List.of("io.quorate.client", "io.quorate.client.core", "io.quorate.v1");

    private static final String JARS = "quorate-(proto|client).*";
    private static final int CLASSES_MIN = 500;

    /** The types in {@code client.core} that programs use. */
    private static final String OF_PROGRAMS = "(Outcome|Reason|Guarantee|LeaderHint|Floors)\\b.*";

    /** The client and the simulator need these, and are in other packages. */
    private static final String FOR_DRIVERS =
            """
            CacheLease CacheLease$Moment
            CallKind.SLOW_LOCAL_READ CallMachine.failureSoFar CallMachine.signIn Failure.new
            Failure.receipt Input$NotSignedIn Input$PartArrived
            Input$Refused.clusterId Input$Refused.new Input$Refused.receipt Piped.markAsIndependent
            PipelineEffect$Finish PipelineEffect$ProbeLeader PipelineInput$LeaderConnected
            PipelineInput$NotSignedIn
            PipelineMachine.isStuck Routing.UNUSED_NANOS_MAX Routing.alsoGiven Routing.clusterId
            Routing.epoch Routing.forAnotherGroup Routing.isHandedOn Routing.isSilent
            Routing.isTroubled Routing.learnMembers Routing.learnNearestReplica
            Routing.markAsRing Routing.mayBeBalanced
            Routing.met Routing.met Routing.missesMember Routing.new Routing.useTokens
            Tenure.againNanos
            WatchInput$NotSignedIn WatchInput$Refused.clusterId WatchInput$Refused.new
            WatchMachine.clusterId
            """;

    private static List<JApiClass> classes;

    @BeforeAll
    static void compareWithTheFirstRelease() {
        classes =
                compare(
                        jars(
                                ReleasedDistribution.home(ReleasedDistribution.FIRST),
                                "(quorate-proto|kvctl).*"));
    }

    private static List<JApiClass> compare(List<JApiCmpArchive> released) {
        var options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PUBLIC);
        options.setNoAnnotations(true);
        options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
        for (String name : PACKAGES) {
            options.getFilters().getIncludes().add(new JavadocLikePackageFilter(name, true));
        }
        return new JarArchiveComparator(options).compare(released, jars(Distribution.home(), JARS));
    }

    @Test
    void programsOfTheFirstReleaseStillCompileAndRun() {
        assertNoBreak(classes);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ReleasedDistribution.SECOND,
                ReleasedDistribution.THIRD,
                ReleasedDistribution.FOURTH
            })
    void programsOfALaterReleaseStillCompileAndRun(String release) {
        assertNoBreak(compare(jars(ReleasedDistribution.home(release), JARS)));
    }

    private static void assertNoBreak(List<JApiClass> classes) {
        assertTrue(classes.size() > CLASSES_MIN, () -> "only " + classes.size() + " classes");
        // No program sees a public type that is nested in one that is not public.
        Set<String> visible =
                classes.stream().map(JApiClass::getFullyQualifiedName).collect(Collectors.toSet());
        assertEquals(
                List.of(),
                classes.stream()
                        .filter(type ->
                                visible.contains(type.getFullyQualifiedName().split("\\$", 2)[0]))
                        .flatMap(ClientApiIT::breaks)
                        .toList());
    }

    @Test
    void theInternalPackageOpensNothingMore() {
        String core = "io.quorate.client.core.";
        List<String> opened =
                classes.stream()
                        .flatMap(ClientApiIT::opened)
                        .filter(name -> name.startsWith(core))
                        .map(name -> name.substring(core.length()))
                        .filter(name -> !name.matches(OF_PROGRAMS))
                        .sorted()
                        .toList();
        assertEquals(List.of(FOR_DRIVERS.split("\\s+")), opened);
    }

    /** A class if it has become public, or else its members that have. */
    private static Stream<String> opened(JApiClass of) {
        String name = of.getFullyQualifiedName();
        if (isOpened(of)) return Stream.of(name);
        if (!isPublic(of.getAccessModifier().getNewModifier())) return Stream.empty();
        return Stream.of(
                        of.getConstructors().stream().filter(ClientApiIT::isOpened).map(_ -> "new"),
                        of.getMethods().stream()
                                .filter(ClientApiIT::isOpened)
                                .map(JApiBehavior::getName),
                        of.getFields().stream()
                                .filter(ClientApiIT::isOpened)
                                .map(JApiField::getName))
                .flatMap(members -> members.map(member -> name + "." + member));
    }

    private static boolean isOpened(JApiHasAccessModifier part) {
        var access = part.getAccessModifier();
        return isPublic(access.getNewModifier()) && !isPublic(access.getOldModifier());
    }

    private static boolean isPublic(Optional<AccessModifier> access) {
        return access.equals(Optional.of(AccessModifier.PUBLIC));
    }

    /** The jars in a distribution whose names match a pattern. */
    private static List<JApiCmpArchive> jars(Path distribution, String names) {
        try (Stream<Path> files = Files.list(distribution.resolve("lib"))) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .filter(file -> file.getFileName().toString().matches(names))
                    .map(file -> new JApiCmpArchive(file.toFile(), distribution.toString()))
                    .toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static Stream<String> breaks(JApiClass of) {
        List<JApiBehavior> behaviours = new ArrayList<>(of.getMethods());
        behaviours.addAll(of.getConstructors());
        Stream<String> ofMembers =
                Stream.concat(behaviours.stream(), of.getFields().stream())
                        .filter(ClientApiIT::wasPublic)
                        .flatMap(member -> breaks(of, member.toString(), member));
        return Stream.concat(breaks(of, "", of), ofMembers);
    }

    private static boolean wasPublic(JApiHasAccessModifier member) {
        return member.getAccessModifier().getOldModifier().orElse(AccessModifier.PUBLIC)
                == AccessModifier.PUBLIC;
    }

    private static Stream<String> breaks(JApiClass of, String member, JApiCompatibility changed) {
        return changed.getCompatibilityChanges().stream()
                .map(JApiCompatibilityChange::getType)
                .filter(change -> isBreak(of, change))
                .map(change -> of.getFullyQualifiedName() + " " + member + ": " + change);
    }

    private static boolean isBreak(JApiClass of, JApiCompatibilityChangeType change) {
        if (change == JApiCompatibilityChangeType.METHOD_ADDED_TO_INTERFACE) {
            return isForProgramsToImplement(of.getFullyQualifiedName());
        }
        return !(change.isBinaryCompatible() && change.isSourceCompatible());
    }

    /** As listeners are. Sealed interfaces and those of the generated code may grow. */
    private static boolean isForProgramsToImplement(String name) {
        try {
            return name.startsWith("io.quorate.client.") && !Class.forName(name).isSealed();
        } catch (ClassNotFoundException gone) {
            throw new AssertionError(gone);
        }
    }
}
