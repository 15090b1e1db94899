package io.quorate.cli.output;

import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Shows a command's progress twice a second, if standard error is a terminal. */
public final class ProgressLine implements AutoCloseable {

    private static final long PERIOD_MILLIS = 500;

    private final CountDownLatch closed = new CountDownLatch(1);

    private ProgressLine() {}

    public static ProgressLine show(Streams streams, String label, LongSupplier soFar) {
        var progress = new ProgressLine();
        if (streams.errIsTerminal())
            Thread.ofVirtual().start(() -> progress.run(streams, label, soFar));
        return progress;
    }

    private void run(Streams streams, String label, LongSupplier soFar) {
        long before = 0;
        try {
            while (!closed.await(PERIOD_MILLIS, TimeUnit.MILLISECONDS)) {
                long now = soFar.getAsLong();
                long rate = (now - before) * 1000 / PERIOD_MILLIS;
                String line = String.format(Locale.ROOT, "%s: %,d done, %,d/s", label, now, rate);
                streams.err().print("\r" + line + "\u001b[K");
                streams.err().flush();
                before = now;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        streams.err().print("\r\u001b[K");
        streams.err().flush();
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
