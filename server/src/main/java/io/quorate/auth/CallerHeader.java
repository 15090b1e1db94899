package io.quorate.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Metadata;
import io.quorate.core.access.Caller;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The header that names the original caller of a call that a member has forwarded. The header is
 * trusted only if its sender is a member.
 *
 * @param address the client's IP address; empty if the member made the call on its own behalf
 */
public record CallerHeader(Caller caller, String address) {

    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("quorate-caller", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * The header's format: the user's id, the user's generation (a counter that grows when one of
     * its credentials is revoked), and the client's address. For a single sign-on user, the name
     * (in hex) and the roles follow.
     */
    private static final Pattern FORM =
            Pattern.compile(
                    "(\\d{1,18}),(\\d{1,18}),([0-9a-f.:]{0,45})"
                            + "(?:,((?:[0-9a-f]{2})++),([\\w.@,-]+))?");

    static Optional<CallerHeader> parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) return Optional.empty();
        var caller = new Caller(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)));
        if (caller.isExternal() != (parts.group(4) != null)) return Optional.empty();
        if (caller.isExternal()) {
            String name = new String(HexFormat.of().parseHex(parts.group(4)), UTF_8);
            caller = Caller.external(caller.user(), name, List.of(parts.group(5).split(",", -1)));
        }
        return Optional.of(new CallerHeader(caller, parts.group(3)));
    }

    void addTo(Metadata headers) {
        String text = caller.user() + "," + caller.generation() + "," + address;
        if (caller.isExternal()) {
            String name = HexFormat.of().formatHex(caller.name().getBytes(UTF_8));
            text += "," + name + "," + String.join(",", caller.roles());
        }
        headers.put(KEY, text);
    }
}
