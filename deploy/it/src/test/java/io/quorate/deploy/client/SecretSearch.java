package io.quorate.deploy.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Collects texts, and searches them for secrets. Any 16 characters of a secret count, also of its
 * base64 or hex form. So does all that looks like a token or an API key, because a test does not
 * see the tokens of kvctl and of the Java client. Used by one thread.
 */
final class SecretSearch {

    private static final int PIECE = 16;
    private static final Pattern WORD = Pattern.compile("[\\w+/-]{" + PIECE + ",}");
    private static final Pattern BEARER = Pattern.compile("q[tk]_[\\w-]{" + PIECE + "}");

    private final Map<String, String> secretsByPiece = new HashMap<>();
    private final Map<String, List<String>> textsByPlace = new TreeMap<>();

    /** Returns the secret, which must be one word. */
    String secret(String name, String secret) {
        if (!WORD.matcher(secret).matches()) throw new IllegalArgumentException(name);
        addPieces(name, secret);
        addEncoded(name, secret.getBytes(UTF_8));
        return secret;
    }

    /** The key in a PEM file. */
    void privateKey(Path file) throws IOException {
        String base64 = Files.readString(file).replaceAll("-----.*-----|\\s", "");
        addEncoded(file.toString(), Base64.getDecoder().decode(base64));
    }

    private void addEncoded(String name, byte[] secret) {
        addPieces(name, Base64.getEncoder().encodeToString(secret));
        addPieces(name, Base64.getUrlEncoder().encodeToString(secret));
        addPieces(name, HexFormat.of().formatHex(secret));
        addPieces(name, HexFormat.of().withUpperCase().formatHex(secret));
    }

    private void addPieces(String name, String form) {
        for (int at = 0; at + PIECE <= form.length(); at++)
            secretsByPiece.put(form.substring(at, at + PIECE), name);
    }

    void add(String place, String text) {
        textsByPlace.computeIfAbsent(place, _ -> new ArrayList<>()).add(text);
    }

    /** A file, or all files below a directory. */
    void addFiles(String place, Path top) throws IOException {
        try (var all = Files.walk(top)) {
            for (Path file : all.filter(Files::isRegularFile).toList())
                add(place, Files.readString(file, ISO_8859_1));
        }
    }

    /** The names of the secrets that each place shows. */
    Map<String, Set<String>> findings() {
        Map<String, Set<String>> findings = new TreeMap<>();
        textsByPlace.forEach((place, texts) -> {
            Set<String> found = new TreeSet<>();
            texts.forEach(text -> search(text, found));
            findings.put(place, found);
        });
        return findings;
    }

    private void search(String text, Set<String> found) {
        for (Matcher words = WORD.matcher(text); words.find(); ) {
            String word = words.group();
            if (BEARER.matcher(word).find()) found.add("a token or an API key");
            for (int at = 0; at + PIECE <= word.length(); at++) {
                String name = secretsByPiece.get(word.substring(at, at + PIECE));
                if (name != null) found.add(name);
            }
        }
    }
}
