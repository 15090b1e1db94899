package io.quorate.cli.output;

import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

final class JsonTest {

    @Test
    void anEndMustFitWhatIsOpen() {
        assertThrows(IllegalStateException.class, new Json().object().list("a")::end);
        assertThrows(IllegalStateException.class, new Json().object().object("a")::endList);
        assertThrows(IllegalStateException.class, new Json().object().end()::end);
    }
}
