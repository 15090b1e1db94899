package io.quorate.cli.move;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

final class ExportHeaderTest {

    private static final ExportHeader WHOLE = ofFourPartitions(OptionalLong.empty());

    private static ExportHeader ofFourPartitions(OptionalLong only) {
        var history = Optional.of(new KeyspaceHistory(0, 2, "a"));
        return new ExportHeader("c", history, "users", 2, 4, only, Bytes.EMPTY, 0);
    }

    @Test
    void theWholeKeyspaceDoesNotContinueAnExportOfOnePartition() throws IOException {
        ExportHeader one = ofFourPartitions(OptionalLong.of(0));
        var file = new ByteArrayOutputStream();
        var lines = new ExportWriter(file);
        lines.begin(one);
        lines.flush();

        ExportHeader read =
                PartialExport.read(new ByteArrayInputStream(file.toByteArray()))
                        .orElseThrow()
                        .head();

        assertEquals(one, read);
        assertFalse(WHOLE.hasSameSource(read));
        assertTrue(WHOLE.hasSameSource(WHOLE));
    }

    /** Such an export does not say whether it has one partition or all. */
    @Test
    void aPartitionedKeyspaceDoesNotContinueAnExportOfAnEarlierRelease() {
        assertFalse(
                WHOLE.hasSameSource(
                        new ExportHeader(
                                "c",
                                Optional.empty(),
                                "users",
                                2,
                                0,
                                OptionalLong.empty(),
                                Bytes.EMPTY,
                                0)));
    }
}
