package io.quorate.deploy.bench;

import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import io.grpc.netty.shaded.io.netty.util.internal.logging.JdkLoggerFactory;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;

import java.util.Locale;

/** The command line of {@code deploy/bench/run.sh}. */
@Command(
        name = "run.sh",
        scope = ScopeType.INHERIT,
        showDefaultValues = true,
        sortOptions = false,
        synopsisSubcommandLabel = "SCENARIO",
        commandListHeading = "Scenarios:%n",
        footer = {
            "",
            "Nodes run on loopback, and are stopped at the end, also on Ctrl-C. Data goes",
            "under TMPDIR or /tmp, which must be a disk. Exit code 1 means that the run",
            "or one of its checks failed, and 2 that the arguments are wrong."
        },
        subcommands = {
            StoreComparison.class,
            Curves.class,
            Failover.class,
            ReleaseComparison.class,
            TlsComparison.class,
            RollingRestart.class,
            SnapshotLatency.class,
            CompactionLatency.class,
            LongRun.class,
            Overwrites.class,
            PausedFollower.class,
            DueLeases.class,
            TenMillionKeys.class,
            ManyGroups.class,
            ScaleOut.class,
            PartitionComparison.class,
            LargePartitions.class,
            ReplicaMoves.class,
            ForwardedCalls.class,
            Tenants.class,
            FolderListing.class,
            IdleNodes.class,
            QuorumComparison.class,
            TxnScenario.class,
            CacheScenario.class,
            StandbyScenario.class,
            TurnClient.class
        })
public final class Bench {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show this help.")
    boolean help;

    private Bench() {}

    public static void main(String[] arguments) {
        Locale.setDefault(Locale.ROOT);
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        var line =
                new CommandLine(new Bench())
                        .registerConverter(int.class, Bench::number)
                        .registerConverter(Load.class, Load::parse)
                        .registerConverter(Store.class, Store::named)
                        .registerConverter(Participant.Choice.class, Participant.Choice::parse);
        try {
            System.exit(line.execute(arguments));
        } catch (AssertionError failed) {
            System.err.println("bench: " + failed.getMessage());
            System.exit(1);
        }
    }

    private static int number(String text) {
        if (text.matches("[0-9]{1,8}") && Integer.parseInt(text) >= 1)
            return Integer.parseInt(text);
        throw new TypeConversionException("'" + text + "' is not 1 to 99999999");
    }
}
