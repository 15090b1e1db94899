package io.quorate.cli.backup;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Chooses the proxy for a server from {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY}.
 * The AWS SDK for Java is not enough: it reads only one of the two proxy variables, and does not
 * match domains in {@code NO_PROXY}.
 *
 * @param exceptions the entries of {@code NO_PROXY}, which are reached without a proxy. An entry is
 *     a host, a domain, or a network such as {@code 10.0.0.0/8}. A host or domain can include a
 *     port, and the wildcard {@code *}
 */
record ProxyVariables(
        Optional<String> forHttps, Optional<String> forHttp, List<String> exceptions) {

    static ProxyVariables of(Map<String, String> environment) {
        String exceptions = value(environment, "NO_PROXY").orElse("").toLowerCase(Locale.ROOT);
        return new ProxyVariables(
                value(environment, "HTTPS_PROXY"),
                value(environment, "HTTP_PROXY"),
                List.of(exceptions.split("[,|\\s]+", -1)));
    }

    /**
     * Reads an environment variable. Its lower-case spelling takes precedence, as in curl and AWS's
     * own tools.
     */
    private static Optional<String> value(Map<String, String> environment, String variable) {
        return Stream.of(variable.toLowerCase(Locale.ROOT), variable)
                .map(name -> environment.getOrDefault(name, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    boolean namesProxy() {
        return forHttps.isPresent() || forHttp.isPresent();
    }

    /**
     * The proxy for a target; empty for a direct connection.
     *
     * @throws IllegalArgumentException if the variable chosen for this target, {@code HTTPS_PROXY}
     *     or {@code HTTP_PROXY}, does not hold the URL of an HTTP proxy. The unused variable is not
     *     validated, because it might be meant for other programs
     */
    Optional<HttpProxy> proxyFor(URI target) {
        boolean isHttps = target.getScheme().equals("https");
        String host = String.valueOf(target.getHost()).toLowerCase(Locale.ROOT);
        int port = target.getPort() >= 0 ? target.getPort() : isHttps ? 443 : 80;
        List<String> names = List.of(host.replaceAll("[\\[\\]]", ""), host, host + ":" + port);
        if (exceptions.stream().anyMatch(exception -> covers(exception, names)))
            return Optional.empty();
        // HTTPS falls back to HTTP_PROXY, for compatibility with release 0.4.0.
        return forHttps.filter(_ -> isHttps)
                .map(text -> HttpProxy.parse("HTTPS_PROXY", text))
                .or(() -> forHttp.map(text -> HttpProxy.parse("HTTP_PROXY", text)));
    }

    private static boolean covers(String exception, List<String> names) {
        if (exception.contains("/")) return isInNetwork(names.getFirst(), exception);
        String domain = Pattern.quote(exception.replaceFirst("^\\*?\\.", ""));
        var pattern = Pattern.compile("(.*\\.)?" + domain.replace("*", "\\E.*\\Q"));
        return !exception.isEmpty() && names.stream().anyMatch(pattern.asMatchPredicate());
    }

    /**
     * Whether {@code host} is an IP address in a CIDR network. A host name is not resolved and so
     * never matches, as in curl.
     */
    private static boolean isInNetwork(String host, String network) {
        String[] parts = network.split("/", 2);
        try {
            byte[] address = InetAddress.ofLiteral(host).getAddress();
            byte[] first = InetAddress.ofLiteral(parts[0]).getAddress();
            int freeBits = Byte.SIZE * first.length - Integer.parseUnsignedInt(parts[1]);
            return address.length == first.length
                    && new BigInteger(1, address).xor(new BigInteger(1, first)).bitLength()
                            <= freeBits;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
