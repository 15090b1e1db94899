package io.quorate.cli.kv;

import java.util.regex.Pattern;

/**
 * A warning about a {@link PairFile} line that looks like spreadsheet output, and so would probably
 * not be stored as the user intends.
 */
enum PairWarning {
    EXTRA_COLUMN("[^\t]*\t[^\t]*\t", "a second tab, and all after it, is stored in the value"),
    QUOTES("\"[^\t]*\"\t|[^\t]*\t\".*\"$", "the quotes are stored too"),
    HEADER("(?i)\"?(key|name|id)s?\"?\t\"?val(ue)?s?\"?(\t|$)", "the header is stored as a pair"),
    SPACES("( [^\t]*|[^\t]* )\t", "the spaces around the key are stored too"),
    BYTE_ORDER_MARK("\\xEF\\xBB\\xBF", "the byte order mark of another file is stored in the key"),
    WINDOWS_PATH(
            "([^\t]*\t)?\"?[A-Za-z]:\\\\[nrtx]",
            "a backslash begins an escape, such as \\n; write \\\\ for a backslash");

    private final Pattern pattern;
    private final String message;

    PairWarning(String pattern, String message) {
        this.pattern = Pattern.compile(pattern, Pattern.DOTALL);
        this.message = message;
    }

    boolean appliesTo(String line) {
        return pattern.matcher(line).lookingAt();
    }

    String message() {
        return message;
    }
}
