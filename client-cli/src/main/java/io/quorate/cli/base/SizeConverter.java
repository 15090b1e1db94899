package io.quorate.cli.base;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.util.List;

/** Parses a number of bytes, which may end in KiB, MiB, GiB or TiB. */
public final class SizeConverter implements ITypeConverter<Long> {

    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");

    @Override
    public Long convert(String text) {
        int unit = UNITS.indexOf(text.substring(Math.max(0, text.length() - 3))) + 1;
        String number = unit == 0 ? text : text.substring(0, text.length() - 3);
        try {
            return Math.multiplyExact(Long.parseLong(number), 1L << (10 * unit));
        } catch (NumberFormatException | ArithmeticException wrong) {
            throw new TypeConversionException(
                    "'" + text + "' is no size, such as 1000000, 64MiB or 8GiB");
        }
    }
}
