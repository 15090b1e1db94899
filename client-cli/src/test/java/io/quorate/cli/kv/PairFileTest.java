package io.quorate.cli.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Bytes;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

final class PairFileTest {

    @Test
    void whatRangePrintsGivesNoWarning() throws IOException {
        assertEquals(List.of(), read("a b\t{\"n\": \"x\\ty\"}\nC:\\\\new\t\nkey\tv\n").warnings());
    }

    @Test
    void theFirstLineOfEachWarningIsNamed() throws IOException {
        PairFile file =
                read("Key\tValue\na\tb\tc\nd\te\t\n\"f\"\t\"g\"\nC:\\new\tx\nh \ti\n\uFEFFj\tk");
        assertEquals(
                List.of(
                        "line 1: " + PairWarning.HEADER.message(),
                        "line 2: " + PairWarning.EXTRA_COLUMN.message(),
                        "line 4: " + PairWarning.QUOTES.message(),
                        "line 5: " + PairWarning.WINDOWS_PATH.message(),
                        "line 6: " + PairWarning.SPACES.message(),
                        "line 7: " + PairWarning.BYTE_ORDER_MARK.message()),
                file.warnings());
        List<Bytes> values = new ArrayList<>();
        file.forEach((_, value) -> values.add(value));
        assertEquals(List.of(Bytes.utf8("Value"), Bytes.utf8("b\tc")), values.subList(0, 2));
    }

    @Test
    void aLineOfSpacesIsNamed() {
        assertEquals(
                "line 2: it has only spaces; remove them",
                assertThrows(IllegalArgumentException.class, () -> read("a\tb\n  \n"))
                        .getMessage());
    }

    private static PairFile read(String text) throws IOException {
        return PairFile.read("pairs", new ByteArrayInputStream(text.getBytes(UTF_8)));
    }
}
