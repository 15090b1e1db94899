package io.quorate.cli.backup;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Reads and writes the checksum file NAME.sha256 beside a backup. The reader accepts several
 * formats, because users also create this file with other tools.
 */
final class ChecksumFile {

    /**
     * The size limit of a checksum file. It is generous because one checksum file may list the
     * hashes of many files.
     */
    static final int BYTES_MAX = 1 << 20;

    private static final Pattern SHA_256 = Pattern.compile("(?<![\\w/])\\p{XDigit}{64}(?![\\w/])");

    private ChecksumFile() {}

    /** Builds the content of a checksum file, in the format of {@code sha256sum}. */
    static String encode(String name, String hash) {
        return hash + "  " + name + "\n";
    }

    /**
     * Finds a backup's SHA-256 in the lines of a checksum file. If the file has only one hash,
     * returns that hash, whatever else its line says. Otherwise returns the hash on the line that
     * contains the backup's name. On that line, the name can follow a directory path, and can come
     * before the hash, as in the output of {@code openssl} and BSD tools.
     */
    static Optional<String> hashOf(String name, List<String> lines) {
        List<String> all = hashes(lines);
        if (all.size() == 1) return Optional.of(all.getFirst());
        var named = Pattern.compile(Pattern.quote(name) + "(?![\\w.])").asPredicate();
        return hashes(lines.stream().filter(named).toList()).stream().findFirst();
    }

    private static List<String> hashes(List<String> lines) {
        return lines.stream()
                .flatMap(line -> SHA_256.matcher(line).results())
                .map(MatchResult::group)
                .map(hash -> hash.toLowerCase(Locale.ROOT))
                .toList();
    }
}
