package io.quorate.cli.base;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.output.FileErrors;
import io.quorate.client.KvClient;

import picocli.CommandLine.TypeConversionException;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The contexts file, which stores each cluster's connection settings under a name. A line {@code
 * [NAME]} begins a context, and lines {@code SETTING = VALUE} follow. An invalid line is an error:
 * skipping it could send a write to the wrong place.
 */
final class ContextFile {

    /**
     * The name of the context (a saved set of connection settings) that a command uses if it names
     * neither a context nor endpoints.
     */
    private static final String DEFAULT = "default";

    private static final int BYTES_MAX = 1 << 20;
    private static final List<String> SETTINGS =
            List.of(
                    "endpoints",
                    "keyspace",
                    "timeout",
                    "tls-dir",
                    "user",
                    "password-file",
                    "key-file");

    /** One context's settings, which correspond to the command-line options of the same names. */
    record Context(
            List<String> endpoints,
            Optional<String> keyspace,
            Optional<Duration> timeout,
            Optional<Path> tlsDirectory,
            Login login) {}

    private final Path file;
    private final SequencedMap<String, Map<String, String>> sections = new LinkedHashMap<>();

    private ContextFile(Path file) {
        this.file = file;
    }

    /**
     * Reads the context (a saved set of connection settings) with this name. Without a name, reads
     * the default context if the contexts file has one.
     *
     * @throws IllegalArgumentException if the file is invalid, or has no context with this name
     */
    static Optional<Context> find(Optional<String> name, Map<String, String> environment) {
        Optional<Path> file = file(environment);
        if (file.filter(Files::exists).isEmpty()) {
            if (name.isEmpty()) return Optional.empty();
            String why = file.map(path -> "there is no file " + path).orElse("HOME is not set");
            throw unknown(name.get(), why);
        }
        var all = new ContextFile(file.get());
        all.read();
        if (name.isEmpty() && !all.sections.containsKey(DEFAULT)) return Optional.empty();
        return Optional.of(all.context(name.orElse(DEFAULT)));
    }

    private static Optional<Path> file(Map<String, String> environment) {
        String config = environment.getOrDefault("XDG_CONFIG_HOME", "");
        String home = environment.getOrDefault("HOME", "");
        if (config.isEmpty() && home.isEmpty()) return Optional.empty();
        try {
            return Optional.of(
                    Path.of(config.isEmpty() ? home + "/.config" : config, "quorate", "contexts"));
        } catch (InvalidPathException notOfThisLocale) {
            return Optional.empty();
        }
    }

    private void read() {
        List<String> lines = text().lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            try {
                parseLine(lines.get(i).replaceFirst("#.*", "").strip());
            } catch (IllegalArgumentException | TypeConversionException wrong) {
                String where = file + ", line " + (i + 1) + ": ";
                throw new IllegalArgumentException(where + wrong.getMessage(), wrong);
            }
        }
    }

    private String text() {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            require(bytes.length <= BYTES_MAX, file + " has more than 1 MiB");
            return new String(ByteOrderMark.strip("it", bytes), UTF_8);
        } catch (IOException failed) {
            throw new IllegalArgumentException(file + ": " + FileErrors.reason(failed), failed);
        }
    }

    private void parseLine(String line) {
        if (line.isEmpty()) return;
        if (line.matches("\\[\\S+]")) {
            String name = line.substring(1, line.length() - 1);
            require(sections.put(name, new HashMap<>()) == null, line + " comes twice");
            return;
        }
        String[] parts = line.split("\\s*=\\s*", 2);
        require(parts.length == 2 && !sections.isEmpty(), "write [NAME], then SETTING = VALUE");
        String setting = parts[0];
        require(SETTINGS.contains(setting), "'" + setting + "' is not one of " + SETTINGS);
        if (setting.equals("timeout")) new DurationConverter().convert(parts[1]);
        if (setting.equals("endpoints")) KvClient.builder().endpoints(List.of(parts[1]));
        if (setting.equals("tls-dir") || setting.endsWith("-file")) path(parts[1]);
        Map<String, String> section = sections.lastEntry().getValue();
        require(section.put(setting, parts[1]) == null, "'" + setting + "' comes twice");
    }

    private Context context(String name) {
        Map<String, String> section = sections.get(name);
        if (section == null) throw unknown(name, file + " has " + sections.keySet());
        require(section.containsKey("endpoints"), file + ": [" + name + "] has no endpoints");
        return new Context(
                List.of(section.get("endpoints").split("\\s*,\\s*")),
                Optional.ofNullable(section.get("keyspace")),
                Optional.ofNullable(section.get("timeout")).map(new DurationConverter()::convert),
                Optional.ofNullable(section.get("tls-dir")).map(this::path),
                new Login(
                        Optional.ofNullable(section.get("user")),
                        Optional.ofNullable(section.get("password-file")).map(this::path),
                        Optional.ofNullable(section.get("key-file")).map(this::path)));
    }

    /** Resolves a path relative to the contexts file, so the working directory does not matter. */
    private Path path(String text) {
        require(!text.isEmpty() && !text.startsWith("~"), "write a path, without ~");
        return file.resolveSibling(text);
    }

    private static IllegalArgumentException unknown(String name, String why) {
        return new IllegalArgumentException("there is no context '" + name + "': " + why);
    }

    private static void require(boolean holds, String problem) {
        if (!holds) throw new IllegalArgumentException(problem);
    }
}
