package io.quorate.deploy.bench;

import io.quorate.deploy.harness.Distribution;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

@Command(
        name = "compare-release",
        header = "Throughput and processor time, next to another release.",
        description =
                """
        Runs 'kvctl bench put' and 'kvctl bench get' on three nodes of this build and on
        three of another distribution, each with its own kvctl. The two sides take turns
        of 0.4 s. Each has half of the time, so compare the rates only with each other.
        """)
final class ReleaseComparison extends PairComparison {

    @Parameters(paramLabel = "DISTRIBUTION", description = "The other one's directory.")
    Path other;

    ReleaseComparison() {
        super(64);
    }

    @Override
    List<Contender> start() throws IOException {
        check(
                Files.isExecutable(other.resolve("bin/kvd")),
                other + " is not the directory of a distribution");
        Cluster theirs = patientCluster(other);
        Path home = Distribution.home();
        return List.of(
                new Contender(home.toString(), patientCluster(), home, ""),
                new Contender(other.toString(), theirs, other, ""));
    }
}
