package io.quorate.cli.txn;

import io.quorate.cli.base.Escapes;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.txn.TxnParser.SyntaxException;
import io.quorate.client.Bytes;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Splits a transaction's text into statements and words.
 *
 * <ul>
 *   <li>A newline or {@code ;} ends a statement, and white space ends a word.
 *   <li>Text in {@code '...'} is taken literally.
 *   <li>In {@code "..."}, a backslash starts an escape. It must be followed by a quote, a
 *       backslash, {@code n}, {@code r}, {@code t} or {@code xNN}.
 *   <li>In the transaction's conditions, each unquoted {@code = != < >} is a separate word, and
 *       parentheses around words are dropped.
 *   <li>{@code #} at the start of a word begins a comment.
 * </ul>
 */
final class TxnTokenizer {

    /** The words of one statement, and its line number, from 1. */
    record Statement(int line, List<String> words) {

        int size() {
            return words.size();
        }

        String word(int at) {
            return words.get(at);
        }

        /** The statement without its first {@code count} words. */
        Statement skip(int count) {
            return new Statement(line, words.subList(count, words.size()));
        }

        SyntaxException error(String why) {
            return new SyntaxException(line, why);
        }

        boolean beginsPart() {
            return words.getFirst().equals("in");
        }

        /** The statement's word at this index, converted to the bytes of a key or a value. */
        Bytes bytes(int at) {
            return Subcommand.bytes(words.get(at));
        }
    }

    private final String text;
    private final List<Statement> statements = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private List<String> words = new ArrayList<>();
    private int at;
    private int line = 1;
    private boolean inWord;
    private boolean isQuoted;
    private boolean inCompares;

    /** The parentheses of the current compare that are not closed yet, innermost first. */
    private final Deque<Parenthesis> open = new ArrayDeque<>();

    /** What a pair of parentheses means in a transaction's condition. */
    private enum Parenthesis {
        AROUND_KEY,
        AROUND_MORE,
        PART_OF_WORD
    }

    private TxnTokenizer(String text) {
        this.text = text;
    }

    static List<Statement> statements(String text) throws SyntaxException {
        var split = new TxnTokenizer(text);
        while (split.at < text.length()) split.step(text.charAt(split.at++));
        split.endStatement();
        return split.statements;
    }

    private void step(char c) throws SyntaxException {
        switch (c) {
            case '\n', ';' -> {
                endStatement();
                if (c == '\n') line++;
            }
            case ' ', '\t', '\r' -> endWord();
            case '#' -> {
                if (inWord) take(c);
                else while (at < text.length() && text.charAt(at) != '\n') at++;
            }
            case '\'' -> single();
            case '"' -> quoted();
            default -> {
                if (inCompares && "()=!<>".indexOf(c) >= 0) sign(c);
                else take(c);
            }
        }
    }

    private void take(char c) {
        word.append(c);
        inWord = true;
    }

    /** Reads a comparison operator or a parenthesis. */
    private void sign(char c) throws SyntaxException {
        if (c == '(' || c == ')') {
            parenthesis(c);
            return;
        }
        endWord();
        boolean hasMore = (c == '!' || c == '=') && at < text.length() && text.charAt(at) == '=';
        if (hasMore) at++;
        words.add(hasMore ? c + "=" : String.valueOf(c));
    }

    private void opens() throws SyntaxException {
        int before = words.size() + (inWord ? 1 : 0);
        boolean isFirstOfIf = !words.isEmpty() && words.getFirst().equals("if");
        boolean isAfterTarget = before == (isFirstOfIf ? 2 : 1);
        if (isAfterTarget && open.contains(Parenthesis.AROUND_KEY)) throw unquoted();
        if (isAfterTarget) open.push(Parenthesis.AROUND_KEY);
        else open.push(inWord ? Parenthesis.PART_OF_WORD : Parenthesis.AROUND_MORE);
    }

    /**
     * Reads a parenthesis. A parenthesis that is part of a word, as in {@code job()}, is kept. Any
     * other parenthesis ends the current word and is dropped.
     */
    private void parenthesis(char c) throws SyntaxException {
        if (c == '(') opens();
        if (open.isEmpty()) throw unquoted();
        boolean isPart = (c == '(' ? open.peek() : open.pop()) == Parenthesis.PART_OF_WORD;
        if (isPart) take(c);
        else endWord();
    }

    private SyntaxException unquoted() {
        return new SyntaxException(line, "put '...' around a key or value with such a ( or )");
    }

    private void single() throws SyntaxException {
        int end = text.indexOf('\'', at);
        if (end < 0) throw new SyntaxException(line, "a ' is not closed");
        isQuoted = true;
        append(text.substring(at, end));
        at = end + 1;
    }

    private void append(String part) {
        word.append(part);
        line += (int) part.chars().filter(c -> c == '\n').count();
        inWord = true;
    }

    private void quoted() throws SyntaxException {
        int begun = line;
        inWord = true;
        isQuoted = true;
        while (at < text.length() && text.charAt(at) != '"') {
            char c = text.charAt(at++);
            if (c == '\\') escaped();
            else append(String.valueOf(c));
        }
        if (at == text.length()) throw new SyntaxException(begun, "a \" is not closed");
        at++;
    }

    private void escaped() throws SyntaxException {
        Escapes.Read escape = Escapes.read(text, at, why -> new SyntaxException(line, why));
        word.append(escape.text());
        at = escape.end();
    }

    private void endWord() {
        if (!inWord) return;
        String ended = word.toString();
        boolean wasQuoted = isQuoted;
        word.setLength(0);
        inWord = false;
        isQuoted = false;
        boolean beginsList = !wasQuoted && (ended.equals("then") || ended.equals("else"));
        if (beginsList) {
            endStatement();
            inCompares = false;
        }
        if (!wasQuoted && words.isEmpty() && ended.equals("if")) inCompares = true;
        if (words.isEmpty() && ended.equals("in")) inCompares = false;
        words.add(ended);
        if (words.size() == 2 && words.getFirst().equals("in") && ended.endsWith(":"))
            endStatement();
    }

    private void endStatement() {
        endWord();
        open.clear();
        if (words.isEmpty()) return;
        statements.add(new Statement(line, List.copyOf(words)));
        words = new ArrayList<>();
    }
}
