package io.quorate.boot.config;

import java.util.Comparator;
import java.util.List;

/** Suggests the known name that a misspelled one probably means. */
final class NameSuggestions {

    /** The longest name that gets a suggestion. This bounds the edit distance's cost. */
    private static final int CHARACTERS_MAX = 100;

    private NameSuggestions() {}

    /**
     * A "did you mean" hint with the known name that is closest by edit distance. Empty if that
     * name is too different: one edit per three of its characters is allowed, and always at least
     * one.
     */
    static String hint(String unknown, List<String> known) {
        if (unknown.length() > CHARACTERS_MAX) return "";
        return known.stream()
                .min(Comparator.comparingInt(name -> editDistance(unknown, name)))
                .filter(name -> editDistance(unknown, name) <= Math.max(1, name.length() / 3))
                .map(name -> "; did you mean " + name + "?")
                .orElse("");
    }

    /** The Levenshtein distance, computed with two rows. */
    private static int editDistance(String a, String b) {
        int[] above = new int[b.length() + 1];
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) above[j] = j;
        for (int i = 1; i <= a.length(); i++) {
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int change = above[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(change, 1 + Math.min(above[j], row[j - 1]));
            }
            int[] spent = above;
            above = row;
            row = spent;
        }
        return above[b.length()];
    }
}
