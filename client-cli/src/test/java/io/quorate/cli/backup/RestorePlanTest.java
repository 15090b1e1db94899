package io.quorate.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.cli.backup.BackupCheckCommand.Checked;
import io.quorate.cli.backup.BackupCheckCommand.Source;
import io.quorate.cli.backup.TrialRestore.Member;
import io.quorate.wire.Address;

import org.junit.jupiter.api.Test;

import picocli.CommandLine;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The commands that {@code kvctl backup restore} prints. {@code PrintedRestoreIT} runs them. */
final class RestorePlanTest {

    private static final TrialRestore TWO_SITES =
            new TrialRestore(
                    8,
                    true,
                    Optional.of("5s"),
                    List.of(
                            new Member("n1", Address.parse("e:7201"), false, "a", "east"),
                            new Member("w1", Address.parse("[fd00::1]:7201"), true, "", "west")),
                    List.of());

    /** The printed commands, without the flags of the first start. */
    private static List<String> commands(TrialRestore trial, String line) throws BackupError {
        Path file = Path.of("/b");
        String[] arguments = line.split(" ");
        var options = CommandLine.populateCommand(new NewClusterOptions(), arguments);
        var checked = new Checked(new Source.Local(file, false), trial, List.of());
        return new RestorePlan(checked, file, options, List.of())
                .text()
                .lines()
                .filter(its -> !its.isEmpty() && !its.startsWith("#"))
                .toList();
    }

    @Test
    void theSavedMembersKeepTheirPlacesAndGetTlsForTheirUsers() throws BackupError {
        String shared =
                " --initial-cluster 'n1=e:7201,w1=[fd00::1]:7201' --initial-learners w1"
                        + " --standby-timeout 5s --cluster-name prod --engine paxos --data-dir /d";
        assertEquals(
                List.of(
                        "kvd --id n1 --zone a --site east"
                                + shared
                                + " --client-listen e:7101 --http-listen e:7301"
                                + " --tls-dir /etc/quorate/tls",
                        "kvd --id w1 --site west"
                                + shared
                                + " --client-listen '[fd00::1]:7101' --http-listen '[fd00::1]:7301'"
                                + " --tls-dir /etc/quorate/tls"),
                commands(TWO_SITES, "--cluster-name prod --engine paxos --data-dir /d"));
    }

    @Test
    void aStandbySiteThatIsRestoredAloneVotesAndWaitsForNoOtherSite() throws BackupError {
        assertEquals(
                List.of(
                        "kvd --id w1 --site west --initial-cluster w1=w:1 --data-dir /d"
                                + " --client-listen w:7101 --http-listen w:7301 --tls-dir /t"),
                commands(TWO_SITES, "--initial-cluster w1=w:1 --node-tls-dir /t --data-dir /d"));
    }

    @Test
    void nodesOnLoopbackNeedNoTlsAndShareNoPortOrDirectory() throws BackupError {
        String members =
                "--initial-cluster n1=localhost:7101,x=127.0.0.1:7302 --initial-learners x";
        assertEquals(
                List.of(
                        "kvd --id n1 --zone a --site east "
                                + members
                                + " --data-dir /d/n1 --client-listen localhost:7102"
                                + " --http-listen localhost:7301",
                        "kvd --id x --site east "
                                + members
                                + " --data-dir /d/x --client-listen 127.0.0.1:7103"
                                + " --http-listen 127.0.0.1:7303"),
                commands(TWO_SITES, members + " --data-dir /d"));
    }

    @Test
    void aBackupWithoutMembersNeedsThemFromTheOperator() {
        var trial = new TrialRestore(8, false, Optional.empty(), List.of(), List.of());
        assertEquals(
                "NO_MEMBERS",
                assertThrows(BackupError.class, () -> commands(trial, "--engine raft")).reason());
    }
}
