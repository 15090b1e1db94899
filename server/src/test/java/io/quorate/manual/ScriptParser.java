package io.quorate.manual;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Splits the lines of shell scripts into simple commands. It knows as much of the shell's grammar
 * as the examples of a manual need: quotes, comments, pipes, lists, redirections, {@code $(...)},
 * the script of {@code sh -c}, and variables that an earlier line sets.
 */
final class ScriptParser {

    /** One command, with the number of the line where it begins. */
    record Command(int line, List<String> words) {}

    /** A variable that no line sets. */
    private static final Pattern UNKNOWN = Pattern.compile("\\$(\\w+|\\{[^}]*})");

    /** Stands for a value that is known only at run time, wherever a text or a number is wanted. */
    private static final String PLACEHOLDER = "1";

    private final List<Command> commands = new ArrayList<>();
    private final Map<String, String> variables = new HashMap<>();

    /** Lines that end in a backslash or within quotes, up to now. */
    private String open = "";

    private int openedAt;

    List<Command> commands() {
        return commands;
    }

    /** Takes the next line. */
    void read(int number, String line) {
        if (open.isEmpty()) openedAt = number;
        open += line;
        if (open.endsWith("\\")) {
            open = open.substring(0, open.length() - 1);
        } else if (isQuoteOpen(open)) {
            open += "\n";
        } else {
            String whole = open;
            open = "";
            split(whole);
        }
    }

    private static boolean isQuoteOpen(String text) {
        char quote = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (quote == 0 && c == '#' && (i == 0 || text.charAt(i - 1) == ' ')) return false;
            if (c == '\\' && quote != '\'') i++;
            else if (quote == c) quote = 0;
            else if (quote == 0 && (c == '"' || c == '\'')) quote = c;
        }
        return quote != 0;
    }

    private void split(String text) {
        var words = new Words();
        char quote = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '$' && quote != '\'' && text.startsWith("$(", i)) {
                int end = closing(text, i + 1);
                split(text.substring(i + 2, end));
                words.add(PLACEHOLDER);
                i = end;
            } else if (quote != 0) {
                if (c == quote) quote = 0;
                else words.add(String.valueOf(c));
            } else if (c == '"' || c == '\'') {
                quote = c;
                words.add("");
            } else if (c == '\\' && i + 1 < text.length()) {
                words.add(String.valueOf(text.charAt(++i)));
            } else if (c == '#' && words.isBetween()) {
                break;
            } else if (Character.isWhitespace(c)) {
                words.endWord();
            } else if (c == '<' || c == '>') {
                words.redirect();
                if (text.startsWith("&", i + 1)) i++;
            } else if (";|&()".indexOf(c) >= 0) {
                end(words);
                words = new Words();
            } else {
                words.add(String.valueOf(c));
            }
        }
        end(words);
    }

    /** Where the bracket closes that opens at an index. */
    private static int closing(String text, int opening) {
        int depth = 0;
        for (int i = opening; i < text.length(); i++) {
            if (text.charAt(i) == '(') depth++;
            if (text.charAt(i) == ')' && --depth == 0) return i;
        }
        throw new IllegalArgumentException("a bracket does not close in: " + text);
    }

    private void end(Words made) {
        List<String> words = new ArrayList<>();
        for (String word : made.all()) {
            String value = word.startsWith("$") ? variables.get(word.substring(1)) : null;
            if (value == null) words.add(UNKNOWN.matcher(word).replaceAll(PLACEHOLDER));
            else words.addAll(List.of(value.split(" ")));
        }
        if (words.isEmpty()) return;
        commands.add(new Command(openedAt, words));
        if (words.stream().allMatch(word -> word.matches("(?s)\\w+=.*"))) {
            for (String assignment : words) {
                String[] variable = assignment.split("=", 2);
                variables.put(variable[0], variable[1]);
            }
        }
        int script = words.indexOf("-c") + 1;
        if (script > 0 && script < words.size() && words.get(script - 2).equals("sh")) {
            split(words.get(script));
        }
    }

    /** The words of one command, made letter by letter; files of redirections are left out. */
    private static final class Words {

        private final List<String> all = new ArrayList<>();
        private StringBuilder word;
        private boolean isFile;

        void add(String text) {
            if (word == null) word = new StringBuilder();
            word.append(text);
        }

        boolean isBetween() {
            return word == null;
        }

        void endWord() {
            if (word == null) return;
            if (!isFile) all.add(word.toString());
            isFile = false;
            word = null;
        }

        /** The number before {@code 2>file} is no word. */
        void redirect() {
            if (word != null && word.toString().matches("\\d")) word = null;
            endWord();
            isFile = true;
        }

        List<String> all() {
            endWord();
            return all;
        }
    }
}
