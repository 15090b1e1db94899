package io.quorate.cli.base;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.util.regex.Pattern;

/** Parses a lease id in kvctl's format (decimal) or in etcdctl's format (16 hex digits). */
public final class LeaseIdConverter implements ITypeConverter<Long> {

    /**
     * Matches a lease id in etcdctl's format of 16 hex digits. To match, the id must contain a
     * letter or begin with a zero, because any other 16 digits could be one of kvctl's decimal ids.
     */
    private static final Pattern OF_ETCDCTL = Pattern.compile("(?=0|.*[a-f])[0-9a-f]{16}");

    /** Parses a decimal id or etcdctl's 16 hex digits, or throws {@code NumberFormatException}. */
    public static long parse(String text) {
        return Long.parseLong(text, OF_ETCDCTL.matcher(text).matches() ? 16 : 10);
    }

    @Override
    public Long convert(String text) {
        try {
            return parse(text);
        } catch (NumberFormatException other) {
            throw new TypeConversionException("'" + text + "' is not a long");
        }
    }
}
