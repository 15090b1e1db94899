package io.quorate.cli.shell;

import io.quorate.cli.base.Escapes;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits the input of kvctl's shell into commands and their words, as {@code sh} does. The input
 * can have several lines, because a terminal delivers pasted lines together.
 *
 * <p>A newline ends a command, white space ends a word, and {@code #} begins a comment. Text in
 * {@code '...'} is taken literally. Outside quotes, a backslash makes the next character literal.
 * Inside {@code "..."}, a backslash escapes only a double quote or another backslash. {@code
 * $'...'} supports {@link Escapes}. There is no variable or command substitution.
 */
final class ShellTokenizer {

    /** Thrown for an unclosed quote or an invalid escape. */
    static final class SyntaxException extends Exception {

        private static final long serialVersionUID = 1L;

        SyntaxException(String message) {
            super(message);
        }
    }

    private final String text;
    private final List<List<String>> commands = new ArrayList<>();
    private final List<String> words = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private boolean inWord;
    private int at;

    private ShellTokenizer(String text) {
        this.text = text;
    }

    /** Splits the text into commands, and returns the list of words of each command. */
    static List<List<String>> of(String text) throws SyntaxException {
        var split = new ShellTokenizer(text);
        while (split.at < text.length()) split.step(text.charAt(split.at++));
        split.endCommand();
        return List.copyOf(split.commands);
    }

    private void step(char c) throws SyntaxException {
        switch (c) {
            case '\'', '"' -> quoted(c);
            case '\\' -> take(next("nothing follows the backslash"));
            case '#' -> {
                if (inWord) take(c);
                else while (at < text.length() && text.charAt(at) != '\n') at++;
            }
            case '$' -> {
                if (at < text.length() && text.charAt(at) == '\'') escaped();
                else take(c);
            }
            case '\n' -> endCommand();
            default -> {
                if (Character.isWhitespace(c)) end();
                else take(c);
            }
        }
    }

    private void quoted(char quote) throws SyntaxException {
        inWord = true;
        while (true) {
            char c = next("a " + quote + " is not closed");
            if (c == quote) return;
            boolean escapes =
                    quote == '"'
                            && c == '\\'
                            && at < text.length()
                            && "\"\\".indexOf(text.charAt(at)) >= 0;
            take(escapes ? text.charAt(at++) : c);
        }
    }

    /**
     * Reads a string in bash's {@code $'...'} quotes. Accepts the backslash escapes that 'kvctl
     * range' uses in its output.
     */
    private void escaped() throws SyntaxException {
        at++;
        inWord = true;
        while (true) {
            char c = next("a quote is not closed");
            if (c == '\'') return;
            if (c != '\\') {
                take(c);
                continue;
            }
            Escapes.Read escape = Escapes.read(text, at, SyntaxException::new);
            word.append(escape.text());
            at = escape.end();
        }
    }

    private char next(String lacking) throws SyntaxException {
        if (at == text.length()) throw new SyntaxException(lacking);
        return text.charAt(at++);
    }

    private void take(char c) {
        inWord = true;
        word.append(c);
    }

    private void end() {
        if (inWord) words.add(word.toString());
        word.setLength(0);
        inWord = false;
    }

    private void endCommand() {
        end();
        if (!words.isEmpty()) commands.add(List.copyOf(words));
        words.clear();
    }
}
