package io.quorate.adapter.http;

import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Checks the Host and Origin headers of console requests against this server's names. This stops
 * DNS rebinding: an attacker points a domain at this server, but the browser's requests still name
 * that domain. An IP address is always accepted, because it cannot be rebound. Over TLS any name is
 * accepted, because the browser has checked the name against the certificate.
 */
public final class OriginPolicy {

    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|\\[[0-9a-f:.]+]");
    private static final Pattern HOST = Pattern.compile("(.+?)(:[0-9]{1,5})?");

    /** The allowed Sec-Fetch-Site values: absent, the console's own page, or user-initiated. */
    private static final Set<String> OWN_SITES = Set.of("", "same-origin", "none");

    private final Set<String> names = new TreeSet<>(Set.of("localhost"));

    /** Creates a policy that accepts localhost and the given lower-case names of this node. */
    public OriginPolicy(Collection<String> own) {
        names.addAll(own);
    }

    /**
     * Where an HTTP request comes from, according to its headers. A missing header is an empty
     * string.
     *
     * @param scheme the request's scheme: http or https
     * @param host the Host header: the name by which the client knows this server
     * @param origin the Origin header: the site of the page that sends the request
     * @param site the Sec-Fetch-Site header: how the browser relates that site to this server
     */
    record Caller(String scheme, String host, String origin, String site) {}

    /** Whether the console's page and its files may be served. Other sites may link to the page. */
    boolean mayOpen(Caller caller) {
        return isOwnHost(caller.host(), caller.scheme().equals("https"))
                && (caller.origin().isEmpty() || isOwnOrigin(caller));
    }

    /** Whether a Host header names this server, and cannot stem from DNS rebinding. */
    public boolean isOwnHost(String host, boolean isEncrypted) {
        var matcher = HOST.matcher(host.toLowerCase(Locale.ROOT));
        if (!matcher.matches()) return false;
        String name = matcher.group(1);
        return isEncrypted || names.contains(name) || ADDRESS.matcher(name).matches();
    }

    /** Whether the caller may read cluster data. Only the console and non-browser clients may. */
    boolean mayRead(Caller caller) {
        return mayOpen(caller) && OWN_SITES.contains(caller.site());
    }

    /**
     * Whether a request may change keys, which only this server's own web page may do. The Origin
     * or Sec-Fetch-Site header must show that origin. Browsers send Origin with every POST.
     */
    boolean mayChange(Caller caller) {
        boolean isSameOrigin = isOwnOrigin(caller) || caller.site().equals("same-origin");
        return isSameOrigin && mayRead(caller);
    }

    private static boolean isOwnOrigin(Caller caller) {
        return caller.origin().equalsIgnoreCase(caller.scheme() + "://" + caller.host());
    }
}
