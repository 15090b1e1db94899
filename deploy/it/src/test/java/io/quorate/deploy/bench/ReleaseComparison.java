package io.quorate.deploy.bench;

import io.quorate.deploy.harness.Distribution;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

@Command(
        name = "compare-release",
        header = "Throughput and processor time, next to other releases or builds.",
        description =
                """
                Runs 'kvctl bench put' and 'kvctl bench get' on three nodes of this build and on
                three of each other distribution, each with its own kvctl. The sides take turns
                of 0.4 s. They share the time, so compare the rates only with each other. Also
                name this build, deploy/target/quorate, to see how much two equal builds differ.
                """)
final class ReleaseComparison extends AlternatingComparison {

    /** A side stands still while all others run, and that must stay below its election timeout. */
    private static final int OTHERS_MAX = 3;

    @Parameters(
            paramLabel = "DISTRIBUTION",
            arity = "1..*",
            description = "The directory of another one.")
    List<Path> others;

    ReleaseComparison() {
        super(64);
    }

    @Override
    List<Contender> start() throws IOException {
        check(others.size() <= OTHERS_MAX, "name at most " + OTHERS_MAX + " distributions");
        for (Path other : others) {
            check(
                    Files.isExecutable(other.resolve("bin/kvd")),
                    other + " is not the directory of a distribution");
        }
        List<Contender> all = new ArrayList<>();
        all.add(new Contender("this build", patientCluster(), Distribution.home(), ""));
        for (Path other : others) {
            all.add(new Contender(other.toString(), patientCluster(other), other, ""));
        }
        return all;
    }
}
