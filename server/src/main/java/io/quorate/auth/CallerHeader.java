package io.quorate.auth;

import io.grpc.Metadata;
import io.quorate.core.access.Caller;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The header that names the original caller of a forwarded call. It is trusted only from a member.
 * {@code address} is the client's IP address; empty for the member's own call.
 */
public record CallerHeader(Caller caller, String address) {

    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("quorate-caller", Metadata.ASCII_STRING_MARSHALLER);

    private static final Pattern FORM =
            Pattern.compile("(\\d{1,18}),(\\d{1,18}),([0-9a-f.:]{0,45})");

    static Optional<CallerHeader> parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) return Optional.empty();
        var caller = new Caller(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)));
        return Optional.of(new CallerHeader(caller, parts.group(3)));
    }

    void addTo(Metadata headers) {
        headers.put(KEY, caller.user() + "," + caller.generation() + "," + address);
    }
}
