package io.quorate.cli.move;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** Where the writes of a rewind wait. */
final class RewindPlanTest {

    private static final Bytes MIB = Bytes.wrap(new byte[1 << 20]);

    /** Puts and deletes in turn, a few more than fit the memory. */
    private static final List<RewindPlan.Write> WRITES =
            LongStream.range(0, 2 * RewindPlan.MEMORY_BYTES_MAX / MIB.size() + 4)
                    .mapToObj(i ->
                            new RewindPlan.Write(
                                    Bytes.utf8("k" + i),
                                    Optional.of(MIB).filter(_ -> i % 2 == 0),
                                    i))
                    .toList();

    @TempDir private Path directory;

    @Test
    void allComeBackInTheirOrder() throws IOException {
        List<RewindPlan.Write> back = new ArrayList<>();
        try (var plan = new RewindPlan(directory)) {
            for (RewindPlan.Write write : WRITES) plan.add(write);
            plan.finish();
            plan.forEach(back::add);
        }
        assertEquals(WRITES, back);
    }

    @Test
    void onlyALargePlanNeedsAFile() throws IOException {
        try (var plan = new RewindPlan(directory.resolve("missing"))) {
            plan.add(WRITES.getFirst());
            var refused =
                    assertThrows(
                            IOException.class,
                            () -> {
                                for (RewindPlan.Write write : WRITES) plan.add(write);
                            });
            assertTrue(refused.getMessage().contains("set TMPDIR"), refused::getMessage);
        }
    }
}
