package io.quorate.cli.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine.TypeConversionException;

/** An id that was copied from etcdctl names the same lease. */
final class LeaseIdConverterTest {

    @ParameterizedTest
    @CsvSource({
        "10, 10",
        "0000000000000010, 16",
        "000000000000001a, 26",
        "694d77aa9e38260f, 7587852521871779343",
        "1000000000000010, 1000000000000010"
    })
    void bothFormsAreRead(String text, long id) {
        assertEquals(id, new LeaseIdConverter().convert(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1a", "", "f000000000000000"})
    void anotherTextIsRefused(String text) {
        assertThrows(TypeConversionException.class, () -> new LeaseIdConverter().convert(text));
    }
}
