package io.quorate.boot.config;

import static io.quorate.boot.config.InvalidSettingException.invalid;
import static io.quorate.boot.config.InvalidSettingException.quoted;

import io.quorate.wire.FileFailures;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A config file in UTF-8, with one {@code key: value} or {@code key = value} on each line. A {@code
 * #} at the start of a line or after a blank begins a comment. There are no quotes and no sections.
 * {@code problems} has a one-line message for each error found in reading the file.
 */
record ConfigFile(Map<Setting, RawSetting> settings, List<String> problems) {

    /** The largest file that is read, in bytes. Real ones have a few hundred. */
    static final int BYTES_MAX = 64 * 1024;

    private static final Pattern LINE = Pattern.compile("([^\\s:=]+)\\s*[:=]\\s*(.*)");
    private static final Pattern COMMENT = Pattern.compile("(^|\\s)#.*");

    /** Reads a file. If that fails, the result has a problem that says so. */
    static ConfigFile read(Path path) {
        try {
            if (Files.isDirectory(path)) return unreadable(path, "it is a directory");
            byte[] bytes;
            try (var in = Files.newInputStream(path)) {
                bytes = in.readNBytes(BYTES_MAX + 1);
            }
            if (bytes.length > BYTES_MAX) {
                return unreadable(path, "it has more than " + BYTES_MAX + " bytes");
            }
            String text =
                    StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            return parse(path.getFileName().toString(), text);
        } catch (CharacterCodingException notText) {
            return unreadable(path, "it is not UTF-8 text");
        } catch (NoSuchFileException missing) {
            return unreadable(path, "it does not exist");
        } catch (IOException failed) {
            return unreadable(path, FileFailures.reason(failed));
        }
    }

    private static ConfigFile unreadable(Path path, String why) {
        String problem = "cannot read the config file " + quoted(path.toString()) + ": " + why;
        return new ConfigFile(Map.of(), List.of(problem));
    }

    /** Parses a file's text, with or without a byte order mark, and with any line ends. */
    static ConfigFile parse(String name, String text) {
        Map<Setting, RawSetting> settings = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        List<String> lines = text.replaceFirst("^\uFEFF", "").lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = COMMENT.matcher(lines.get(i)).replaceFirst("").strip();
            if (line.isEmpty()) continue;
            String origin = name + " line " + (i + 1);
            try {
                parseLine(line, origin, settings);
            } catch (InvalidSettingException bad) {
                problems.add(origin + ": " + bad.getMessage());
            }
        }
        return new ConfigFile(settings, problems);
    }

    private static void parseLine(String line, String origin, Map<Setting, RawSetting> settings)
            throws InvalidSettingException {
        Matcher parts = LINE.matcher(line);
        if (!parts.matches()) throw invalid(line, "is neither `key: value` nor `key = value`");
        Setting setting = setting(parts.group(1));
        String value = parts.group(2);
        if (value.startsWith("\"") || value.startsWith("'")) {
            throw new InvalidSettingException(
                    setting.key() + " has a value in quotes: leave them out");
        }
        if (setting == Setting.CONFIG) {
            throw new InvalidSettingException(
                    "a config file cannot name another: config is a flag or a variable");
        }
        RawSetting before = settings.putIfAbsent(setting, new RawSetting(value, origin));
        if (before != null) {
            throw new InvalidSettingException(
                    setting.key() + " is given before, in " + before.origin());
        }
    }

    private static Setting setting(String key) throws InvalidSettingException {
        var known = Setting.ofKey(key);
        if (known.isPresent()) return known.get();
        String hint = NameSuggestions.hint(key, Setting.names(Setting::key));
        throw new InvalidSettingException("unknown key " + quoted(key) + hint);
    }
}
