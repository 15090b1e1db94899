package io.quorate.cli.output;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;

@Timeout(60)
final class ProgressLineTest {

    @Test
    void aTerminalSeesHowFarTheWorkIsAndThenAnEmptyLine() throws InterruptedException {
        var shown = new LinkedBlockingQueue<String>();
        var screen =
                new PrintWriter(Writer.nullWriter()) {
                    @Override
                    public void print(String text) {
                        shown.add(text);
                    }
                };
        var streams =
                new Streams(
                        InputStream.nullInputStream(),
                        OutputStream.nullOutputStream(),
                        screen,
                        true,
                        true,
                        true,
                        Map.of());
        try (var _ = ProgressLine.show(streams, "delete", () -> 10_000)) {
            assertEquals("\rdelete: 10,000 done, 20,000/s\u001b[K", shown.take());
        }
        String last = shown.take();
        while (last.contains("done")) last = shown.take();
        assertEquals("\r\u001b[K", last);
    }
}
