package io.quorate.cli.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.client.Bytes;
import io.quorate.client.KeyContext;

import org.junit.jupiter.api.Test;

import picocli.CommandLine.TypeConversionException;

import java.util.List;

final class SeenOptionTest {

    private final SeenOption.Reader reader = new SeenOption.Reader();

    @Test
    void readsTheTextOfAContext() {
        var context = new KeyContext(Bytes.utf8("sealed"));
        assertEquals(context, reader.convert(context.toString()));
    }

    @Test
    void refusesAContextOfWhichNothingIsLeft() {
        for (String cut : List.of("", "c1", "c1.", "c1.A")) {
            assertThrows(TypeConversionException.class, () -> reader.convert(cut), cut);
        }
    }
}
