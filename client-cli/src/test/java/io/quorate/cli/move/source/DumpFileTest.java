package io.quorate.cli.move.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Bytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.zip.GZIPOutputStream;

/** What kvctl reads from dumps. MovingDataIT has those of etcdctl. */
final class DumpFileTest {

    private static final String BEGIN = "{\"export\":\"begin\",\"format\":1}\n";
    private static final String KEY = "{\"key\":\"é\",\"value\":\"😀\"}\n";
    private static final String END = "{\"export\":\"end\",\"keys\":1}";
    private static final Source.Position START =
            new Source.Position(0, 0, Bytes.EMPTY, OptionalLong.empty());

    @TempDir private Path directory;
    private List<String> warnings = List.of();

    @Test
    void anExportReadsAlikeHoweverItWasSaved() throws IOException {
        String export = (BEGIN + KEY + END).replace("\n", "\r\n\r\n");
        var expected = List.of(entry("é", Bytes.utf8("😀")));
        for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            for (String mark : List.of("", "\uFEFF")) {
                byte[] saved = (mark + export).getBytes(charset);
                assertEquals(expected, read(DumpFormat.AUTO, saved));
                assertEquals(expected, read(DumpFormat.AUTO, gzip(saved)));
            }
        }
        assertRefused("not UTF-8", export.getBytes(ISO_8859_1));
    }

    @Test
    void anExportThatIsCutAnywhereIsRefused() throws IOException {
        byte[] export = (BEGIN + KEY + END).getBytes(UTF_8);
        for (byte[] whole : List.of(export, gzip(export))) {
            for (int cut = 0; cut < whole.length; cut++)
                assertRefused("", Arrays.copyOf(whole, cut));
        }
    }

    @Test
    void exportsInARowDoNotShareLeases() throws IOException {
        String export = BEGIN + KEY.replace("}", ",\"ttl_ms\":5.0,\"lease\":\"7\"}") + END;
        List<Entry> both = read(DumpFormat.AUTO, (export + export).getBytes(UTF_8));
        assertNotEquals(both.getFirst().ttl().lease(), both.getLast().ttl().lease());
    }

    @Test
    void whatCouldBeMisreadIsRefusedByName() {
        assertRefused("had 1 keys, and now has 0", BEGIN + END);
        assertRefused("cut off", BEGIN + KEY + BEGIN + KEY + END);
        assertRefused("newer kvctl", BEGIN.replace('1', '2') + KEY + END);
        assertRefused("line 2: the field 'ttl'", KEY + "{'key':'k','value':'v','ttl':5}");
        assertRefused("'value' is missing", "{'key':'k'}");
        assertRefused("'value' is not a string", "{'key':'k','value':{'a':1}}");
        assertRefused("appears twice", "{'key':'k','value':'v','key':'l'}");
        assertRefused("either", "{'key':'k','value':'v','value_base64':'aGk='}");
        assertRefused("not base64", "{'key':'k','value_base64':'a b'}");
        assertRefused("whole number", "{'key':'k','value':'v','ttl_ms':-1}");
        assertRefused("'ttl_ms' is not", "{'key':'k','value':'v','ttl_ms':[5]}");
        assertRefused("surrogate", "{'key':'k','value':'\\ud83d'}");
        assertRefused("--format redis", "{'colour':'red'}");
    }

    /** The output of Consul 1.7.3, without its indentation. */
    @Test
    void consulHasKeysAsTextAndValuesInBase64() throws IOException {
        String dump =
                """
                [{"key": "app/", "flags": 0, "value": ""},
                 {"key": "app/bin", "flags": 42, "value": "/wA="},
                 {"key": "app/name", "flags": 0, "value": "w6kgPGI+"}]
                """;
        assertEquals(
                List.of(
                        entry("app/", Bytes.EMPTY),
                        entry("app/bin", hex("ff00")),
                        entry("app/name", Bytes.utf8("é <b>"))),
                read(DumpFormat.AUTO, dump.getBytes(UTF_8)));
        assertTrue(warnings.getFirst().endsWith("flags; keys that have some: 1"));
    }

    @Test
    void aFieldThatIsNullStillTellsWhoWroteTheDump() throws IOException {
        var expected = List.of(entry("a", Bytes.utf8("Ada")));
        assertEquals(expected, read(DumpFormat.AUTO, "{'key':'a','flags':null,'value':'QWRh'}"));
        assertEquals(
                expected,
                read(DumpFormat.AUTO, "{'key':'YQ==','mod_revision':null,'value':'QWRh'}"));
    }

    @Test
    void oneKeyInTwoNamespacesOfConsulIsRefused() throws IOException {
        String plain = "{'key':'a','flags':0,'value':''}";
        String team = plain.replace("}", ",'namespace':'team'}");
        assertRefused("default/default and default/team", plain + team);
        assertRefused("default/team and eu/team", team + team.replace("}", ",'partition':'eu'}"));
        assertEquals(2, read(DumpFormat.AUTO, plain + team.replace("team", "default")).size());
        assertEquals(List.of(), warnings);
        assertEquals(2, read(DumpFormat.AUTO, plain + team.replace("'a'", "'b'")).size());
        assertEquals(List.of("2 namespaces of Consul go into one keyspace"), warnings);
    }

    @Test
    void aFileOfAnotherKindNamesTheCommandThatWorks() throws IOException {
        assertRefused("--from-etcd", hex("00".repeat(16) + "edda0ced02000000").toArray());
        assertRefused("redis-cli --json", "REDIS0011\372".getBytes(ISO_8859_1));
        assertRefused("consul kv export", gzip("meta.json\0\0\0".getBytes(UTF_8)));
        assertRefused("consul kv export", "[{'LockIndex':0,'Key':'a','Flags':0,'Value':null}]");
        assertRefused("--restore-from", "QUORATES");
        assertRefused("kvctl keyspace restore", "QUORATEK");
        assertRefused("CSV", "PK\3\4");
    }

    @Test
    void aTableReadsAlikeHoweverItWasSaved() throws IOException {
        var expected =
                List.of(entry("é", Bytes.utf8("C:\\new")), entry("b", Bytes.utf8("1,5\n\"")));
        for (String table :
                List.of(
                        "key,value\né,C:\\new\nb,'1,5\n'''",
                        "\uFEFFKey;Value;\r\né;C:\\new;\r\n;;\r\n  \r\nb;'1,5\n''';\r\n",
                        "sep=;\n'VALUE';'KEY'\n'C:\\new';'é'\n'1,5\n''';'b'\n",
                        "key\tvalue_base64\né\tQzpcbmV3\nb\tMSw1CiI=\r")) {
            assertEquals(expected, read(DumpFormat.AUTO, table), table);
            assertEquals(List.of(), warnings);
            byte[] wide = table.replace('\'', '"').getBytes(UTF_16LE);
            assertEquals(expected, read(DumpFormat.AUTO, gzip(wide)), table);
        }
    }

    @Test
    void whatATableLeavesOutIsNamed() throws IOException {
        assertEquals(
                List.of(
                        new Entry(
                                Bytes.utf8("a"),
                                Optional.of(Bytes.utf8("b")),
                                new KeyTtl.Left(5, ""))),
                read(DumpFormat.AUTO, "Settings\n\nkey, value, ttl_ms, Notes\na, b, 5, fine"));
        assertEquals(
                List.of(
                        "line 1: the lines above the header are left out",
                        "line 3: the column 'notes' is left out"),
                warnings);
        assertEquals(List.of(entry("a", Bytes.utf8("b,c"))), read(DumpFormat.TSV, "a\tb,c"));
        assertTrue(warnings.getFirst().contains("no header"));
    }

    @Test
    void dataThatLooksLikeAHeaderCostsNoRow() throws IOException {
        String withAFile = "a,b\nfile,'#\nkey,value\nx,y'\n";
        assertRefused("line 3: this may be the header", withAFile);
        assertRefused("line 3: this may be the header", withAFile + "c,d");
        assertThrows(MoveException.class, () -> read(DumpFormat.CSV, "a,b\nkey,value\nc,d"));
        assertThrows(
                MoveException.class, () -> read(DumpFormat.TSV, "a\tb\ncolumns\tid,key,value"));

        Entry first = entry("a", Bytes.utf8("b"));
        assertEquals(
                List.of(first, entry("file", Bytes.utf8("#\nkey,value\nx,y"))),
                read(DumpFormat.CSV, "key,value\n" + withAFile));
        assertEquals(List.of(first), read(DumpFormat.CSV, "Settings,\nkey,value\na,b"));
    }

    @Test
    void tablesInARowAreReadOnlyIfTheirHeadersAreEqual() throws IOException {
        String table = "\uFEFFkey,value,release\na,b,7\n";
        Entry row = entry("a", Bytes.utf8("b"));

        assertEquals(List.of(row, row), read(DumpFormat.AUTO, table + table));
        assertRefused("line 3: this is another header", table + "value,key,release\nb,a,7");
        assertRefused("line 3: this is another header", table + "key,value,ttl_ms\na,b,7");
        assertRefused("line 3: a byte order mark", table + "\uFEFFa,b,7");
    }

    @Test
    void aQuoteThatTakesInTabSeparatedRowsIsNamed() throws IOException {
        assertEquals(1, read(DumpFormat.AUTO, "key\tvalue\na\t'b\nc\t5'").size());
        assertTrue(warnings.getFirst().startsWith("line 2: a cell begins with a quote"));
    }

    @Test
    void aTableThatCouldBeMisreadIsRefusedWithItsLine() {
        assertRefused("--format csv", "a,b\nc,d");
        assertRefused("line 3: cell 3", "key,value\na,b\nc,1,5");
        assertRefused("line 2: cell 3", "key,value,\nc,1,5");
        assertRefused("line 2: the row has no value", "key,value\nTotal");
        assertRefused("line 2: a quote is not closed", "key,value\na,'b\nc,d\n");
        assertRefused("after a closing quote", "key,value\na,'b'c\n");
        assertRefused("'ttl' is unknown", "key,value,TTL\na,b,30");
        assertRefused("line 2: ttl_ms", "key;value;ttl_ms\na;b;30.000");
        assertRefused("two columns", "key,value,value_base64\na,b,Yg==");
        assertRefused("not UTF-8", "key,value\na,é".getBytes(ISO_8859_1));
    }

    @Test
    void anObjectOfKeysAndValuesMayHaveBooleans() throws IOException {
        assertEquals(
                List.of(entry("debug", Bytes.utf8("true"))),
                read(DumpFormat.REDIS, "{'debug':true}"));
    }

    /** Rows of the manual's script, and a hash, from redis-cli 7.0.15: a character for a byte. */
    @Test
    void redisHasRowsAndHashes() throws IOException {
        String dump =
                """
                [["list",null,-1],["bin","\377\\u0000\\n\\u0007\\b\\t\\r\\f\177",-1],\
                ["ttl","v",3599728]]
                {"a":"\303\251\\\\n","key":""}
                """;
        assertEquals(
                List.of(
                        new Entry(Bytes.utf8("list"), Optional.empty(), KeyTtl.ENDLESS),
                        entry("bin", hex("ff000a0708090d0c7f")),
                        new Entry(
                                Bytes.utf8("ttl"),
                                Optional.of(Bytes.utf8("v")),
                                new KeyTtl.Left(3599728, "")),
                        entry("a", Bytes.utf8("é\\n")),
                        entry("key", Bytes.EMPTY)),
                read(DumpFormat.REDIS, dump.getBytes(ISO_8859_1)));
        byte[] onlyKeys = "[\"a\",\"b\"]".getBytes(UTF_8);
        assertThrows(MoveException.class, () -> read(DumpFormat.REDIS, onlyKeys));
    }

    /** So many bytes hold valid and broken characters of each length, also across buffers. */
    @Test
    void anyBytesOfRedisStayAsTheyAre() throws IOException {
        byte[] value = new byte[200_000];
        new Random(1).nextBytes(value);
        for (int i = 0; i < value.length; i++) value[i] |= (byte) 0x80;
        String dump = "{\"k\":\"" + new String(value, ISO_8859_1) + "\"}";
        assertEquals(
                List.of(entry("k", Bytes.wrap(value))),
                read(DumpFormat.REDIS, dump.getBytes(ISO_8859_1)));
    }

    @Test
    void aFileThatChangesAfterItsCheckIsNoticed() throws IOException {
        Path file = Files.writeString(directory.resolve("dump"), KEY + KEY);
        try (var dump = DumpFile.of(file, DumpFormat.AUTO, directory)) {
            dump.check(() -> false);
            Files.writeString(file, KEY);
            assertThrows(MoveException.class, () -> dump.read(Bytes.EMPTY, START, _ -> {}));
        }
    }

    private List<Entry> read(DumpFormat format, String text) throws IOException {
        return read(format, text.replace('\'', '"').getBytes(UTF_8));
    }

    private List<Entry> read(DumpFormat format, byte[] saved) throws IOException {
        try (var dump =
                DumpFile.copyOf("dump", new ByteArrayInputStream(saved), format, directory)) {
            List<Entry> entries = new ArrayList<>();
            dump.check(() -> false);
            warnings = dump.read(Bytes.EMPTY, START, entries::add);
            return entries;
        }
    }

    private void assertRefused(String words, String json) {
        assertRefused(words, json.replace('\'', '"').getBytes(UTF_8));
    }

    private void assertRefused(String words, byte[] saved) {
        String message =
                assertThrows(MoveException.class, () -> read(DumpFormat.AUTO, saved)).getMessage();
        assertTrue(message.contains(words), message);
    }

    private static Entry entry(String key, Bytes value) {
        return new Entry(Bytes.utf8(key), Optional.of(value), KeyTtl.ENDLESS);
    }

    private static Bytes hex(String digits) {
        return Bytes.wrap(HexFormat.of().parseHex(digits));
    }

    private static byte[] gzip(byte[] plain) throws IOException {
        var packed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(packed)) {
            out.write(plain);
        }
        return packed.toByteArray();
    }
}
