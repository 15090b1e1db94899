package io.quorate.cli.cert;

import io.quorate.wire.IpLiteral;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The node or user that a certificate names. The {@code parse} methods throw {@link
 * IllegalArgumentException} for invalid text.
 */
sealed interface Subject {

    /**
     * Valid node and cluster names: those that kvd accepts, except names of only dots. A name is
     * used as a directory, so ".." would be unsafe.
     */
    Pattern NAME = Pattern.compile("(?!\\.+$)[a-zA-Z0-9._-]{1,64}");

    String name();

    /** A member of the cluster, with the host names and addresses by which clients reach it. */
    record Node(String name, List<String> hosts) implements Subject {

        private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

        private static final Pattern HOST_NAME =
                Pattern.compile("(?=.{1,253}$)(\\*\\.)?[\\w-]{1,63}(\\.[\\w-]{1,63})*");

        /** Parses {@code ID=HOST,HOST}. An IPv6 address can be written with or without brackets. */
        static Node parse(String text) {
            String[] parts = text.split("=", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException("write ID=HOST, as in n1=localhost");
            }
            return new Node(
                    checked(parts[0]), Stream.of(parts[1].split(",", -1)).map(Node::host).toList());
        }

        static boolean isAddress(String host) {
            return ADDRESS.matcher(host).matches();
        }

        private static String host(String text) {
            if (text.matches("([^:]*|\\[.*]):\\d+")) {
                throw new IllegalArgumentException("write '" + text + "' without its port");
            }
            if (isAddress(text)) {
                return IpLiteral.parse(text.replaceAll("^\\[|]$", "")).getHostAddress();
            }
            if (HOST_NAME.matcher(text).matches()) return text;
            throw new IllegalArgumentException("'" + text + "' is not a host name");
        }
    }

    /** A person or a program that calls the cluster. */
    record User(String name) implements Subject {

        private static final Pattern USER_NAME = Pattern.compile("(?!\\.+$)[a-zA-Z0-9._@-]{1,64}");

        static User parse(String name) {
            if (USER_NAME.matcher(name).matches()) return new User(name);
            throw new IllegalArgumentException(
                    "'" + name + "' is not a name of 1 to 64 characters of a-z A-Z 0-9 . _ - @");
        }
    }

    static String checked(String name) {
        if (NAME.matcher(name).matches()) return name;
        throw new IllegalArgumentException(
                "'" + name + "' is not a name of 1 to 64 characters of a-z A-Z 0-9 . _ -");
    }
}
