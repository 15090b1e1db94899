package io.quorate.boot.config;

/** A setting's text is invalid. The one-line message says what is wrong and what would be right. */
final class InvalidSettingException extends Exception {

    private static final long serialVersionUID = 1L;

    /** How many characters of an invalid text a message repeats. */
    private static final int QUOTED_CHARACTERS_MAX = 200;

    InvalidSettingException(String why) {
        super(why, null, false, false);
    }

    /** Creates an exception whose message is the quoted text, followed by the reason. */
    static InvalidSettingException invalid(String text, String why) {
        return new InvalidSettingException(quoted(text) + " " + why);
    }

    /** Quotes user input for a message: shortened, and without control characters. */
    static String quoted(String text) {
        var shown = new StringBuilder("'");
        text.codePoints()
                .limit(QUOTED_CHARACTERS_MAX)
                .map(c -> Character.isISOControl(c) || !Character.isDefined(c) ? '?' : c)
                .forEach(shown::appendCodePoint);
        if (text.codePointCount(0, text.length()) > QUOTED_CHARACTERS_MAX) shown.append("...");
        return shown.append('\'').toString();
    }
}
