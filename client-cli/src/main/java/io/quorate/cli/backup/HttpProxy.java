package io.quorate.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP proxy, parsed from an environment variable such as {@code HTTPS_PROXY}.
 *
 * @param login the user and the password, with a colon between them
 */
record HttpProxy(String host, int port, Optional<String> login) {

    /**
     * Parses {@code USER:PASSWORD@HOST:PORT}. {@code URI} cannot be used for this, because it finds
     * no host in a name with an underscore, which Docker Compose allows.
     */
    private static final Pattern AUTHORITY =
            Pattern.compile("((?<login>.*)@)?(?<host>[\\w.-]+|\\[.+])(:(?<port>\\d{1,5}))?");

    /**
     * Parses a proxy's URL. If it is invalid, throws an {@code IllegalArgumentException} whose
     * message omits the password.
     */
    static HttpProxy parse(String variable, String text) {
        var wrong =
                new IllegalArgumentException(
                        variable + " must be http://HOST:PORT or http://USER:PASSWORD@HOST:PORT");
        URI url;
        try {
            url = new URI(text.contains("://") ? text : "http://" + text);
        } catch (URISyntaxException _) {
            throw wrong;
        }
        Matcher parts = AUTHORITY.matcher(Objects.toString(url.getAuthority(), ""));
        if (!"http".equalsIgnoreCase(url.getScheme()) || !parts.matches()) throw wrong;
        int port = Integer.parseInt(Objects.toString(parts.group("port"), "80"));
        if (port > 0xffff) throw wrong;
        return new HttpProxy(
                parts.group("host"),
                port,
                Optional.ofNullable(parts.group("login"))
                        .map(login -> login.contains(":") ? login : login + ":"));
    }

    HttpURLConnection open(URI target) throws IOException {
        // By default the JDK disables Basic authentication for HTTPS tunnels. It reads this
        // property only once, so set it before opening the connection.
        if (login.isPresent()) System.setProperty("jdk.http.auth.tunneling.disabledSchemes", "");
        var proxy = new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(host, port));
        var connection = (HttpURLConnection) target.toURL().openConnection(proxy);
        if (login.isEmpty()) return connection;
        // Give the proxy its password. For an HTTPS target, use an Authenticator, because a
        // Proxy-Authorization header would pass through the tunnel and reveal the password to the
        // target server. For an HTTP target, send the header with the first request, because the
        // JDK cannot repeat an upload after the proxy has asked for the password.
        if (target.getScheme().equals("https"))
            connection.setAuthenticator(new ProxyAuthenticator(login.get()));
        else
            connection.setRequestProperty(
                    "Proxy-Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(login.get().getBytes(UTF_8)));
        return connection;
    }

    /**
     * Sends the password to the proxy only once, because retries with a wrong password could lock
     * the user's account.
     */
    private static final class ProxyAuthenticator extends Authenticator {

        private final String[] userAndPassword;
        private boolean hasAnswered;

        ProxyAuthenticator(String login) {
            userAndPassword = login.split(":", 2);
        }

        @Override
        protected PasswordAuthentication getPasswordAuthentication() {
            if (hasAnswered || getRequestorType() != RequestorType.PROXY) return null;
            hasAnswered = true;
            return new PasswordAuthentication(userAndPassword[0], userAndPassword[1].toCharArray());
        }
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
