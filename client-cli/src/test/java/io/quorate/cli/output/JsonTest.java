package io.quorate.cli.output;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

final class JsonTest {

    private static void assertWritten(String expected, String text) {
        assertEquals(
                "{\"" + expected + "\":\"" + expected + "\"}",
                new Json().object().field(text, text).end().toString());
    }

    @Test
    void controlCharactersHaveTheReleasedEscapes() {
        assertWritten("\\\"\\\\\\n\\r\\t", "\"\\\n\r\t");
        assertWritten("\\u0000\\u0008\\u000c\\u001f", "\0\b\f\037");
        assertWritten("\\u001b".repeat(5_000), "\033".repeat(5_000));
    }

    @Test
    void otherCharactersStayButHalfASurrogatePairIsEscaped() {
        assertWritten("/<\177é\u2028😀", "/<\177é\u2028😀");
        assertWritten("\\ude00\\ud83d😀\\ud83d", "\ude00\ud83d😀\ud83d");
    }

    @Test
    void numbersKeepTheirDecimalsAndHaveNoExponent() {
        var json = new Json().object().field("a", Long.MIN_VALUE).field("b", 1e10, 1);
        assertEquals(
                "{\"a\":-9223372036854775808,\"b\":10000000000.0,\"c\":0.000,\"d\":0.3}",
                json.field("c", 1e-9, 3).field("d", 0.25, 1).end().toString());
    }

    @Test
    void anEndMustFitWhatIsOpen() {
        assertThrows(IllegalStateException.class, new Json().object().list("a")::end);
        assertThrows(IllegalStateException.class, new Json().object().object("a")::endList);
        assertThrows(IllegalStateException.class, new Json().object().end()::end);
    }
}
