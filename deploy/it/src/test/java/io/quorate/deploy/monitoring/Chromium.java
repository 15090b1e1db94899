package io.quorate.deploy.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.process.FreePorts;
import io.quorate.testkit.process.Orphans;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A headless Chromium with one page, controlled through the DevTools protocol. Used by one thread.
 */
final class Chromium implements AutoCloseable {

    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final int POLL_MILLIS = 100;
    private static final Pattern SOCKET =
            Pattern.compile("\"webSocketDebuggerUrl\": *\"([^\"]+)\"");
    private static final Pattern VALUE =
            Pattern.compile(
                    "\"result\":\\{\"type\":\"string\",\"value\":\"((?:[^\"\\\\]++|\\\\.)*+)\"");
    private static final Pattern IMAGE = Pattern.compile("\"data\":\"([^\"]+)\"");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Process process;
    private final WebSocket socket;
    private final BlockingQueue<String> responses = new LinkedBlockingQueue<>();
    private int lastCall;

    /** Opens a page of 1440 by 900 pixels, in light colours. */
    Chromium(Path program, Path directory, String address) {
        int port = FreePorts.take();
        try {
            process =
                    new ProcessBuilder(
                                    program.toString(),
                                    "--headless=new",
                                    "--no-sandbox",
                                    "--disable-gpu",
                                    "--disable-dev-shm-usage",
                                    // Without a GPU, an animation keeps a processor busy.
                                    "--force-prefers-reduced-motion",
                                    "--no-first-run",
                                    "--disable-background-networking",
                                    "--disable-component-update",
                                    "--hide-scrollbars",
                                    "--user-data-dir=" + directory.resolve("chromium-" + port),
                                    "--remote-debugging-port=" + port,
                                    "about:blank")
                            .redirectErrorStream(true)
                            .redirectOutput(directory.resolve("chromium-" + port + ".log").toFile())
                            .start();
            Orphans.watch(process);
        } catch (IOException cannotStart) {
            throw new UncheckedIOException(cannotStart);
        }
        socket =
                http.newWebSocketBuilder()
                        .buildAsync(URI.create(pageSocket(port)), new Listener())
                        .join();
        prefer("light");
        resize(1440, 900);
        go(address);
    }

    /** Shows pages in the colours of a scheme: {@code light} or {@code dark}. */
    void prefer(String scheme) {
        call(
                "Emulation.setEmulatedMedia",
                "{\"features\":[{\"name\":\"prefers-color-scheme\",\"value\":\""
                        + scheme
                        + "\"}]}");
    }

    void resize(int width, int height) {
        call(
                "Emulation.setDeviceMetricsOverride",
                "{\"width\":%d,\"height\":%d,\"deviceScaleFactor\":1,\"mobile\":false}"
                        .formatted(width, height));
    }

    enum Key {
        TAB("Tab", 9),
        ENTER("Enter", 13),
        DOWN("ArrowDown", 40);

        private final String domName;
        private final int code;

        Key(String domName, int code) {
            this.domName = domName;
            this.code = code;
        }
    }

    void press(Key key) {
        for (String type : List.of("keyDown", "keyUp"))
            call(
                    "Input.dispatchKeyEvent",
                    "{\"type\":\"%s\",\"key\":\"%s\",\"windowsVirtualKeyCode\":%d}"
                            .formatted(type, key.domName, key.code));
    }

    /** Types a text without quotes or backslashes into the element that has the focus. */
    void type(String text) {
        call("Input.insertText", "{\"text\":\"" + text + "\"}");
    }

    private String pageSocket(int port) {
        var list =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/json/list"))
                        .timeout(Duration.ofSeconds(5))
                        .build();
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (System.nanoTime() - end < 0) {
            try {
                Matcher found = SOCKET.matcher(http.send(list, BodyHandlers.ofString()).body());
                if (found.find()) return found.group(1);
            } catch (IOException notYet) {
                // It is still starting.
            } catch (InterruptedException stopped) {
                throw new AssertionError("interrupted while Chromium starts", stopped);
            }
            pause();
        }
        throw new AssertionError("Chromium does not start within " + DEADLINE);
    }

    /** Goes to an address, and waits until a new page is there. */
    void go(String address) {
        await("window.isLeft = true");
        call("Page.navigate", "{\"url\":\"" + address + "\"}");
        await("!window.isLeft");
    }

    /** Loads the page again at its current address. */
    void reload() {
        await("window.isLeft = true");
        call("Page.reload", "{}");
        await("!window.isLeft");
    }

    /** The value of an expression in the page, as text. */
    String evaluate(String expression) {
        String response = evaluateRaw(expression);
        Matcher value = VALUE.matcher(response);
        if (!value.find()) throw new AssertionError(expression + ": " + response);
        return value.group(1).replace("\\\"", "\"").replace("\\\\", "\\");
    }

    private String evaluateRaw(String expression) {
        String quoted = expression.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
        return call(
                "Runtime.evaluate",
                "{\"expression\":\"String(" + quoted + ")\",\"returnByValue\":true}");
    }

    private boolean isTrue(String expression) {
        Matcher value = VALUE.matcher(evaluateRaw(expression));
        return value.find() && value.group(1).equals("true");
    }

    /** Waits until an expression of the page is true; it counts as false while the page loads. */
    void await(String expression) {
        String tried = "(() => { try { return " + expression + " } catch { return false } })()";
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (!isTrue(tried)) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError(
                        "not within "
                                + DEADLINE
                                + ": "
                                + expression
                                + "\n"
                                + evaluate("document.body.innerText"));
            }
            pause();
        }
    }

    /**
     * Makes the page repeat a write that a node refuses because the machine has just stalled, as it
     * may while browsers start. It lasts until the next page loads.
     */
    void repeatWritesAfterStalls() {
        evaluate(
                "window.fetch = (plain => async (...asked) => { for (;;) {"
                        + " const answer = await plain(...asked);"
                        + " if (asked[1]?.method !== 'POST') return answer;"
                        + " if (!(await answer.clone().text()).includes('has just stood still'))"
                        + " return answer } })(fetch), true");
    }

    /** Saves a screenshot. */
    void screenshot(Path file) {
        Matcher image = IMAGE.matcher(call("Page.captureScreenshot", "{\"format\":\"png\"}"));
        if (!image.find()) throw new AssertionError("no picture");
        try {
            Files.createDirectories(file.getParent());
            Files.write(file, Base64.getDecoder().decode(image.group(1).getBytes(UTF_8)));
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }

    private String call(String method, String parameters) {
        int id = ++lastCall;
        socket.sendText(
                        "{\"id\":%d,\"method\":\"%s\",\"params\":%s}"
                                .formatted(id, method, parameters),
                        true)
                .join();
        try {
            while (true) {
                String response = responses.poll(DEADLINE.toSeconds(), TimeUnit.SECONDS);
                if (response == null) throw new AssertionError(method + " is not answered");
                if (response.startsWith("{\"id\":" + id + ",")) return response;
            }
        } catch (InterruptedException stopped) {
            throw new AssertionError("interrupted while asking Chromium", stopped);
        }
    }

    private void pause() {
        try {
            if (process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new AssertionError("Chromium ended with " + process.exitValue());
            }
        } catch (InterruptedException stopped) {
            throw new AssertionError("interrupted while Chromium runs", stopped);
        }
    }

    @Override
    public void close() {
        socket.abort();
        http.close();
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        try {
            process.waitFor();
        } catch (InterruptedException stopped) {
            throw new AssertionError("interrupted while Chromium ends", stopped);
        }
    }

    /** Gathers each message whole. */
    private final class Listener implements WebSocket.Listener {

        private final StringBuilder message = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
            message.append(part);
            if (isLast) {
                responses.add(message.toString());
                message.setLength(0);
            }
            from.request(1);
            return null;
        }
    }
}
