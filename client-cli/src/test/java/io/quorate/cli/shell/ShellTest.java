package io.quorate.cli.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.Kvctl;
import io.quorate.cli.KvctlRun;
import io.quorate.cli.base.Clients;
import io.quorate.cli.base.Interruption;
import io.quorate.fake.FakeCluster;

import org.jline.terminal.Terminal;
import org.jline.terminal.impl.ExternalTerminal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

@Timeout(60)
final class ShellTest {

    private static final int TYPED_BYTES_MAX = 4096;
    private static final String CTRL_D = "\004";

    private final FakeCluster cluster = new FakeCluster(1);
    @TempDir private Path directory;

    @AfterEach
    void stop() {
        cluster.close();
    }

    private KvctlRun shell(String script, String... args) {
        var environment = Map.of("KVCTL_ENDPOINTS", cluster.member(1).address());
        byte[] in = script.getBytes(StandardCharsets.UTF_8);
        return KvctlRun.with(environment, in, args);
    }

    @Test
    void commandsOfStandardInputAreDoneOverOneConnection() {
        KvctlRun ran =
                shell(
                        """
                        # a comment
                        put greeting 'hello,  world'
                        get greeting
                        range --prefix "gr"

                        delete greeting
                        """,
                        "shell");
        assertEquals(
                "stored, revision 1\nhello,  world\ngreeting\thello,  world\ndeleted, revision 2\n",
                ran.out(),
                ran.err());
        assertEquals(0, ran.code());
        assertEquals(1, cluster.member(1).accepted());
    }

    /** As the arguments of a process: a value need not be UTF-8. */
    @Test
    void theBytesOfAScriptAreStoredAsTheyAre() {
        var environment = Map.of("KVCTL_ENDPOINTS", cluster.member(1).address());
        byte[] script = "put k caf\u00e9\nget k\n".getBytes(StandardCharsets.ISO_8859_1);
        KvctlRun ran = KvctlRun.with(environment, script, "shell");
        String out = new String(ran.outBytes(), StandardCharsets.ISO_8859_1);
        assertEquals("stored, revision 1\ncaf\u00e9\n", out, ran.err());
    }

    /** It writes a byte order mark before UTF-8, or UTF-16, and two characters at a line's end. */
    @Test
    void whatNotepadSavesIsReadOrRefusedByName() {
        var environment = Map.of("KVCTL_ENDPOINTS", cluster.member(1).address());
        byte[] marked = "\uFEFFput k v\r\nget k\r\n".getBytes(StandardCharsets.UTF_8);
        KvctlRun ran = KvctlRun.with(environment, marked, "shell");
        assertEquals("stored, revision 1\nv\n", ran.out(), ran.err());
        byte[] txn = "\uFEFFput k w\r\nput j w\r\n".getBytes(StandardCharsets.UTF_8);
        assertEquals(0, KvctlRun.with(environment, txn, "txn").code());
        for (var wide : List.of(StandardCharsets.UTF_16, StandardCharsets.UTF_16LE)) {
            for (String command : List.of("shell", "txn")) {
                KvctlRun refused =
                        KvctlRun.with(environment, "put k x\r\n".getBytes(wide), command);
                String why = "kvctl " + command + ": standard input is UTF-16; save it as UTF-8.\n";
                assertEquals(why, refused.err());
                assertEquals(5, refused.code());
            }
        }
        assertEquals("w\n", shell("get k", "shell").out());
    }

    @Test
    void optionsBeforeItAreDefaultsOfItsCommands() {
        KvctlRun ran = shell("put a b\nget a -o text\n", "-o", "json", "shell");
        assertTrue(ran.out().matches("\\{\"header\".*\\}\nb\n"), ran.out());
    }

    @Test
    void afterAFailureItGoesOnUnlessItIsToldToEnd() {
        assertEquals(0, shell("get nobody\nput a b\n", "shell").code());
        assertEquals(1, cluster.keyCount());
        KvctlRun ended = shell("get nobody\nput c d\n", "shell", "--exit-on-failure");
        assertEquals(1, ended.code());
        assertEquals("", ended.out());
        String where = "kvctl shell: line 1 ended with exit code 1; the lines after it";
        assertTrue(ended.err().contains(where), ended.err());
        assertEquals(1, cluster.keyCount());
        assertEquals(1, shell("put a b\nget nobody\n", "shell").code(), "the last one's");
        assertEquals(0, shell("put a b\nexit\nget nobody\n", "shell").code());
    }

    @Test
    void wrongLinesAreReportedAndChangeNothing() {
        assertEquals(2, shell("put a 'b\n", "shell").code());
        assertEquals(2, shell("shell\n", "shell").code());
        assertEquals(2, shell("fetch a\n", "shell").code());
        KvctlRun input = shell("put a -\n", "shell");
        assertEquals(5, input.code());
        assertTrue(input.err().contains("nothing was stored"), input.err());
        assertTrue(shell("help put\n", "shell").out().contains("kvctl put picture -"));
        assertEquals(0, cluster.keyCount());
        assertEquals(2, KvctlRun.kvctl("shell", "--history", "some").code());
    }

    @Test
    void wordsAreAsInAShell() throws ShellTokenizer.SyntaxException {
        assertEquals(List.of(List.of("a", "b c", "d")), ShellTokenizer.of("a 'b c'  d # e"));
        assertEquals(List.of(List.of("a#b", "", "\"\\x")), ShellTokenizer.of("a#b '' \"\\\"\\x\""));
        assertEquals(List.of(List.of("a b", "c'd")), ShellTokenizer.of("a\\ b c\"'\"d"));
        assertEquals(
                List.of(List.of("if absent(k) then put k v")),
                ShellTokenizer.of("'if absent(k) then put k v'"));
        assertEquals(List.of(), ShellTokenizer.of("   # nothing"));
        assertEquals(
                List.of(List.of("a"), List.of("b", "c\nd")),
                ShellTokenizer.of("a # x\n\nb 'c\nd'\n"));
        assertEquals(
                List.of(List.of("a\rb'\\\uDCFF", "$c")),
                ShellTokenizer.of("$'a\\rb\\'\\\\\\xff' $c"));
        assertThrows(ShellTokenizer.SyntaxException.class, () -> ShellTokenizer.of("$'\\q'"));
        assertThrows(ShellTokenizer.SyntaxException.class, () -> ShellTokenizer.of("a \"b"));
        assertThrows(ShellTokenizer.SyntaxException.class, () -> ShellTokenizer.of("a\\"));
    }

    /** What a prompt makes of what is typed, line by line, and what it shows. */
    private String typed(
            String keys, ShellPrompt.History history, Optional<Path> file, List<String> lines)
            throws IOException {
        var screen = new ByteArrayOutputStream();
        var in = new PipedInputStream(TYPED_BYTES_MAX);
        var keyboard = new PipedOutputStream(in);
        keyboard.write((keys + CTRL_D).getBytes(StandardCharsets.UTF_8));
        try (Terminal terminal =
                new ExternalTerminal("test", "ansi", in, screen, StandardCharsets.UTF_8)) {
            var prompt =
                    new ShellPrompt(
                            terminal,
                            Kvctl.whole(KvctlRun.streams()).getCommandSpec(),
                            history,
                            file);
            for (var line = prompt.next(); line.isPresent(); line = prompt.next()) {
                lines.add(line.get());
            }
        }
        return screen.toString(StandardCharsets.UTF_8);
    }

    @Test
    void tabCompletesCommandsAndOptions() throws IOException {
        var lines = new ArrayList<String>();
        typed(
                "transf\tn2\rlease keep\t17\rget --expl\tk\r",
                ShellPrompt.History.none,
                Optional.empty(),
                lines);
        assertEquals("transfer-leader n2", lines.get(0));
        assertEquals("lease keep-alive 17", lines.get(1));
        assertEquals("get --explain k", lines.get(2));
    }

    @Test
    void valuesStayOutOfTheHistoryIfThatIsAskedFor() throws IOException {
        Path file = directory.resolve("history");
        String keys = "put k secret\rget k\r";
        typed(keys, ShellPrompt.History.no_values, Optional.of(file), new ArrayList<>());
        assertTrue(Files.readString(file).contains("get k"));
        assertFalse(Files.readString(file).contains("secret"));
        typed(keys, ShellPrompt.History.all, Optional.of(file), new ArrayList<>());
        assertTrue(Files.readString(file).contains("secret"));
    }

    @Test
    void eachPastedLineIsACommand() throws IOException {
        var pasted = new ArrayList<String>();
        typed(
                "\033[200~put a 1  # one\rput b 2\033[201~\r",
                ShellPrompt.History.none,
                Optional.empty(),
                pasted);
        Iterator<String> left = pasted.iterator();
        var lines =
                new Shell.Lines() {
                    @Override
                    public Optional<String> next() {
                        return left.hasNext() ? Optional.of(left.next()) : Optional.empty();
                    }

                    @Override
                    public Interruption interruption() {
                        return new Interruption();
                    }
                };
        var defaults = Map.of("KVCTL_ENDPOINTS", cluster.member(1).address());
        try (var clients = Clients.pooled()) {
            new Shell(Kvctl::run, KvctlRun.streams(), defaults, clients, Shell.OnFailure.GOES_ON)
                    .run(lines);
        }
        assertEquals(2, cluster.keyCount());
    }

    @Test
    void anInterruptSkipsTheRestOfAScript() throws IOException {
        var interruption = new Interruption();
        var in = new ByteArrayInputStream("first\nsecond\n".getBytes(StandardCharsets.UTF_8));
        var script = new ShellScript(in, interruption);
        assertEquals(Optional.of("first"), script.next());
        interruption.interrupt();
        assertEquals(Optional.empty(), script.next());
    }

    /** Runs a script that is interrupted when the shell asks for its second part. */
    private KvctlRun interrupted(String before, String after, String... args) {
        var interruption = new Interruption();
        var rest =
                new ByteArrayInputStream(after.getBytes(StandardCharsets.UTF_8)) {
                    @Override
                    public synchronized int read(byte[] into, int from, int length) {
                        interruption.interrupt();
                        return super.read(into, from, length);
                    }
                };
        var first = new ByteArrayInputStream(before.getBytes(StandardCharsets.UTF_8));
        var environment = Map.of("KVCTL_ENDPOINTS", cluster.member(1).address());
        return KvctlRun.until(
                interruption, environment, new SequenceInputStream(first, rest), args);
    }

    @Test
    void aScriptThatIsInterruptedBetweenTwoLinesSaysHowFarItCame() {
        KvctlRun ran = interrupted("put a 1\n", "put b 2\n", "shell", "--exit-on-failure");
        assertEquals(4, ran.code(), ran.err());
        assertEquals("kvctl shell: interrupted; no line after line 1 was run.\n", ran.err());
        assertEquals(1, cluster.keyCount());
    }

    /** Ctrl-C also ends the program that writes the script, which looks like the script's end. */
    @Test
    void anInterruptedScriptIsNotDoneAtTheEndOfItsInput() {
        assertEquals(4, interrupted("put a 1\n", "", "shell").code());
    }

    @Test
    void aScriptThatIsInterruptedBeforeItsFirstLineHasChangedNothing() {
        KvctlRun ran = interrupted("", "put b 2\n", "shell");
        assertEquals(130, ran.code(), ran.err());
        assertEquals("kvctl shell: interrupted; no line was run.\n", ran.err());
        assertEquals(0, cluster.member(1).requests());
    }
}
