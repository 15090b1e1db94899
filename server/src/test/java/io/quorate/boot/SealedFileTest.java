package io.quorate.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.adapter.file.Forces;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** The small files in a node's data directory. */
final class SealedFileTest {

    @TempDir Path directory;

    /** Otherwise a power cut could leave an empty file under the name of the old one. */
    @Test
    void aTextIsOnTheDiskBeforeItHasItsNameAndThenTheNameIs() throws Exception {
        Path path = directory.resolve("identity");
        SealedFile.write(path, "old\n");
        List<Path> forced = Forces.during(() -> SealedFile.write(path, "new\n"));
        assertEquals(List.of(directory.resolve("identity.new"), directory), forced);
        assertEquals(new SealedFile.Content.Sound("new\n"), SealedFile.read(path));
    }
}
