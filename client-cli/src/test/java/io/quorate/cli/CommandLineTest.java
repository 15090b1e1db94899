package io.quorate.cli;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.fake.FakeCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** What people type who know other tools, and where they put it. */
final class CommandLineTest {

    @Test
    void optionsOfACommandMayStandBeforeItsName(@TempDir Path directory) {
        try (var cluster = new FakeCluster(1)) {
            Path session = directory.resolve("put"); // the name of a command, too
            String[] put = {"--session", session.toString(), "put", "k", "v"};
            var environment = Map.of("KVCTL_ENDPOINTS", cluster.member(1).address());
            assertEquals(
                    "stored, revision 1\n", KvctlRun.with(environment, new byte[0], put).out());
            assertTrue(Files.exists(session));
            String[] lease = {"-ojson", "lease", "--id=7", "grant", "1h"};
            KvctlRun granted = KvctlRun.with(environment, new byte[0], lease);
            assertTrue(granted.out().contains("\"lease\":7,"), granted.out() + granted.err());
        }
    }

    @Test
    void aKeyspaceMayHaveTheNameOfACommand() {
        KvctlRun ran = KvctlRun.kvctl("--keyspace", "transactions", "get", "--help");
        assertEquals(0, ran.code(), ran.err());
        assertTrue(ran.out().contains("Usage: kvctl get"), ran.out());
    }

    @Test
    void everyOptionMayComeBeforeItsCommand() {
        CommandLine whole = Kvctl.whole(KvctlRun.streams());
        int tried = 0;
        for (var command : whole.getSubcommands().entrySet()) {
            tried += tryOptions(whole, List.of(command.getKey()), command.getValue());
        }
        assertTrue(tried > 60, tried + " options");
    }

    private static int tryOptions(CommandLine whole, List<String> names, CommandLine command) {
        int tried = 0;
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (option.inherited() || !command.getSubcommands().isEmpty()) continue;
            var words = new ArrayList<>(List.of(option.longestName()));
            words.addAll(Collections.nCopies(option.arity().min(), "v"));
            var before = new ArrayList<>(words);
            before.addAll(names);
            var behind = new ArrayList<>(names);
            behind.addAll(words);
            String[] moved = OptionOrder.behindCommand(whole, before.toArray(String[]::new));
            assertArrayEquals(behind.toArray(), moved, String.join(" ", before));
            tried++;
        }
        for (var below : command.getSubcommands().entrySet()) {
            var longer = new ArrayList<>(names);
            longer.add(below.getKey());
            tried += tryOptions(whole, longer, below.getValue());
        }
        return tried;
    }

    @ParameterizedTest
    @CsvSource({
        "gte, get",
        "set, put",
        "del, delete",
        "list, ls",
        "keys, range --keys-only",
        "move-leader, transfer-leader",
        "members, member list"
    })
    void hintsKnowTheWordsOfOtherTools(String typed, String meant) {
        KvctlRun ran = KvctlRun.kvctl(typed, "a");
        assertEquals(2, ran.code());
        String said = "there is no command '" + typed + "'; did you mean '" + meant + "'?";
        assertTrue(ran.err().contains(said), ran.err());
    }

    @ParameterizedTest
    @CsvSource({
        "restore backup.qs, restore",
        "snapshot restore backup.qs --data-dir d, restore",
        "backup load backups, restore",
        "snapshot verify backup.qs, verify",
        "verify backup backups, verify"
    })
    void aGuessAtACommandForBackupsGetsTheRealOne(String typed, String meant) {
        KvctlRun ran = KvctlRun.kvctl(typed.split(" "));
        assertEquals(2, ran.code());
        assertTrue(ran.err().contains("did you mean 'kvctl backup " + meant + "'?"), ran.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"defrag", "delet", "compakt", "flushall", "imprt"})
    void noHintSuggestsADestructiveCommand(String typed) {
        String err = KvctlRun.kvctl(typed, "a").err();
        assertFalse(err.contains("did you mean"), err);
    }

    @Test
    void theHelpListsEachCommandOnceUnderAHeadingBeforeTheOptions() {
        String help = KvctlRun.kvctl("--help").out();
        String list = help.substring(help.indexOf("\nKeys:\n"), help.indexOf("\nOptions "));
        assertFalse(help.substring(0, help.indexOf(list)).contains("--endpoints"), help);
        List<String> listed =
                list.lines()
                        .filter(line -> line.matches(" {2}\\S.*"))
                        .map(line -> line.strip().split(" ", 2)[0])
                        .sorted()
                        .toList();
        assertEquals(Kvctl.commands().stream().sorted().toList(), listed, "see CommandList");
    }

    @Test
    void helpIsACommandToo() {
        assertEquals(KvctlRun.kvctl("--help").out(), KvctlRun.kvctl("help").out());
        assertEquals(KvctlRun.kvctl("put", "--help").out(), KvctlRun.kvctl("help", "put").out());
        String add = KvctlRun.kvctl("help", "member", "add").out();
        assertTrue(add.contains("kvctl member add"), add);
    }

    @Test
    void aBadVariableIsNamed() {
        KvctlRun ran = KvctlRun.with(Map.of("KVCTL_TIMEOUT", "soon"), new byte[0], "get", "k");
        assertEquals(2, ran.code());
        assertTrue(ran.err().contains("the variable KVCTL_TIMEOUT: 'soon' is not a time"));
        KvctlRun option = KvctlRun.kvctl("get", "k", "--timeout", "soon");
        assertTrue(option.err().contains("option '--timeout': 'soon' is not a time"), option.err());
    }
}
