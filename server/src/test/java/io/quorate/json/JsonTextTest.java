package io.quorate.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** The HTTP routes are released, so these bytes stay. */
final class JsonTextTest {

    @Test
    void objectsAndListsNestWithoutSpaces() {
        var json = new JsonText().object().field("n", Long.MIN_VALUE).field("up", true);
        json.list("texts").element("a").element("").endList();
        json.list("objects").object().end().object().object("in").end().end().endList();
        assertEquals(
                """
                {"n":-9223372036854775808,"up":true,"texts":["a",""],"objects":[{},{"in":{}}]}\
                """,
                json.end().toString());
    }

    @Test
    void aFractionHasSixDecimalsOrIsNull() {
        var json = new JsonText().object().field("a", 0.5).field("b", 1e9);
        json.field("c", Double.NaN).field("d", Double.POSITIVE_INFINITY);
        assertEquals(
                "{\"a\":0.500000,\"b\":1000000000.000000,\"c\":null,\"d\":null}",
                json.end().toString());
    }

    @Test
    void onlyWhatCouldEndAStringOrAScriptIsEscaped() {
        for (int c = 0; c <= Character.MAX_VALUE; c++) {
            String raw = Character.toString(c);
            String escaped = raw;
            if (c == '"' || c == '\\') escaped = "\\" + raw;
            else if (c < ' ' || c == '<' || c == 0x7f || c == 0x2028 || c == 0x2029) {
                escaped = "\\u%04x".formatted(c);
            }
            assertEquals(
                    "{\"" + escaped + "\":\"" + escaped + "\"}",
                    new JsonText().object().field(raw, raw).end().toString());
        }
    }
}
