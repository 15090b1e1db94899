package io.quorate.deploy.bench;

import io.quorate.cli.bench.BenchReport;

import org.HdrHistogram.Histogram;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.zip.DataFormatException;

/**
 * What one store did in one turn, as {@link TurnClient} prints it.
 *
 * @param nanos from the first request to the last response
 * @param latencies a histogram of nanoseconds, in base64
 * @param hasAllKeys whether each key has been put by now
 */
record Turn(
        long requests, long nanos, String latencies, Map<String, Long> errors, boolean hasAllKeys) {
    static Turn of(long requests, long nanos, BenchReport report, boolean hasAllKeys) {
        var buffer = ByteBuffer.allocate(report.latencies().getNeededByteBufferCapacity());
        int length = report.latencies().encodeIntoCompressedByteBuffer(buffer);
        String text = Base64.getEncoder().encodeToString(Arrays.copyOf(buffer.array(), length));
        return new Turn(requests, nanos, text, report.errors(), hasAllKeys);
    }

    static long requestsOf(List<Turn> turns) {
        return turns.stream().mapToLong(Turn::requests).sum();
    }

    static double perSecond(List<Turn> turns) {
        return requestsOf(turns) * 1e9 / turns.stream().mapToLong(Turn::nanos).sum();
    }

    static double millisAt(double percentile, List<Turn> turns) {
        var all = new Histogram(3);
        turns.forEach(turn -> all.add(turn.histogram()));
        return all.getValueAtPercentile(percentile) / 1e6;
    }

    private Histogram histogram() {
        try {
            return Histogram.decodeFromCompressedByteBuffer(
                    ByteBuffer.wrap(Base64.getDecoder().decode(latencies)), 0);
        } catch (DataFormatException malformed) {
            throw new AssertionError("a client printed no histogram", malformed);
        }
    }
}
