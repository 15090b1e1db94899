package io.quorate.deploy.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.verify.Accounts;
import io.quorate.cli.verify.Finding;
import io.quorate.deploy.container.WithDocker;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.GroupKeyspaces;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.RunsAlone;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Transfers over four groups of both engines, in containers that are killed and partitioned. The
 * sum holds in every transaction that reads all accounts, and in each backup that is taken
 * meanwhile.
 */
@WithDocker
@RunsAlone
class TxnChaosIT {

    private static final long SEED = Long.getLong("quorate.seed", 1);
    private static final int FAULTS = Integer.getInteger("chaos.txn.faults", 10);
    private static final int FAULTS_PER_BACKUP = 5;
    private static final int CLIENTS = 4;

    private static final Duration PAUSE = Duration.ofMillis(5);
    private static final List<String> KEYSPACES = List.of("a", "b", "c", "d");

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final Path directory = Distribution.freshDirectory("txn-chaos-backups");

    @Test
    @Timeout(1_200)
    void theSumHoldsInEveryAuditAndInEveryBackup() {
        List<Path> backups;
        Accounts accounts;
        try (ChaosTarget target = new ContainerTarget("TxnChaosIT-" + SEED, 3);
                var patient = LongTimeoutClient.of(String.join(",", target.addresses()))) {
            for (int i = 0; i < KEYSPACES.size(); i++) {
                if (i % 2 == 0) GroupKeyspaces.create(patient, KEYSPACES.get(i));
                else GroupKeyspaces.createWithOtherEngine(patient, KEYSPACES.get(i));
            }
            try (var transfers = new TransferWorkload(patient, KEYSPACES)) {
                accounts = transfers.workload.accounts();
                backups = strike(target, transfers);

                List<Finding> findings = transfers.check();
                System.out.printf(
                        "TxnChaosIT, seed %d: %d transfers, %s%n",
                        SEED, transfers.workload.transfers(), findings);
                assertTrue(Finding.worst(findings).holds(), findings::toString);
            }
        }
        backups.forEach(backup -> assertSumAfterRestore(backup, accounts));
    }

    /** Returns the backups, of which each has begun right before a fault. */
    private List<Path> strike(ChaosTarget target, TransferWorkload transfers) {
        var timeline = new Timeline();
        List<CompletableFuture<Path>> backups = new ArrayList<>();
        try (var _ = new DurabilityWorkload(target.addresses(), timeline)) {
            transfers.start(CLIENTS, PAUSE, random);
            var nemesis = new Nemesis(target, timeline, transfers.workload::transfers);
            nemesis.awaitRecovery();
            for (int i = 0; i < FAULTS; i++) {
                Path file = directory.resolve(i + ".qs");
                if (i % FAULTS_PER_BACKUP == 0)
                    backups.add(
                            CompletableFuture.supplyAsync(
                                    () -> save(target, file), Thread::startVirtualThread));
                nemesis.inflict(fault(i));
                if (i % FAULTS_PER_BACKUP == FAULTS_PER_BACKUP - 1) backups.getLast().join();
            }
        }
        return backups.stream().map(CompletableFuture::join).toList();
    }

    /** The leaders of the groups are spread, so a follower of group 1 is often a coordinator. */
    private Fault fault(int number) {
        var follower = new Victim.Follower(random.nextInt(Integer.MAX_VALUE));
        var duration = Duration.ofMillis(random.nextInt(50, 1_500));
        return switch (number % 7) {
            case 0, 4 -> new Fault.One(FaultType.KILL, follower, duration);
            case 1, 5 -> new Fault.Halves(random.nextBoolean(), follower, duration.plusSeconds(1));
            case 2 -> new Fault.One(FaultType.KILL, new Victim.Leader(), duration);
            case 3 -> new Fault.OneWay(random.nextBoolean(), follower, duration.plusSeconds(1));
            default -> new Fault.All(FaultType.KILL, duration);
        };
    }

    /** A fault may make kvctl fail or refuse. What it does save has to be whole. */
    private static Path save(ChaosTarget target, Path file) {
        Polling.await(
                "a backup is saved",
                () ->
                        InProcessKvctl.kvctl(
                                                String.join(",", target.addresses()),
                                                "snapshot",
                                                "save",
                                                "--timeout",
                                                "5s",
                                                file.toString())
                                        .exitCode()
                                == 0);
        return file;
    }

    private static void assertSumAfterRestore(Path backup, Accounts accounts) {
        try (var cluster = LocalCluster.of("txn-chaos-" + backup.getFileName(), 1);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            KvdNode node = cluster.node("n1");
            cluster.start(node, "--restore-from", backup.toString());
            node.awaitReady();
            assertEquals(accounts.sum(), accounts.audit(client), backup::toString);
            assertFalse(node.log().contains("only parts of some transactions"), node::log);
        }
    }
}
