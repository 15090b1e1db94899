package io.quorate.client.internal.net;

import java.io.IOException;
import java.io.InputStream;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Resolves a host name through the operating system, bypassing the JVM's DNS cache. Java has no
 * call for that, so this runs {@code getent}, which follows the same rules as the JVM: the hosts
 * file, DNS and its search domains.
 */
record SystemLookup(Path program) {

    static final SystemLookup GETENT = new SystemLookup(Path.of("/usr/bin/getent"));

    private static final long TIMEOUT_SECONDS = 1;

    /** Matches the STREAM lines of getent, which prints each address once per socket type. */
    private static final Pattern LINE =
            Pattern.compile("(?m)^([0-9.]+|[0-9a-f]*:[0-9a-f:.]+) +STREAM");

    /** The addresses, the best first. None if the system knows none, is slow or cannot be asked. */
    List<InetAddress> find(String host) {
        // A JVM with its own hosts file bypasses the system's resolver, so do the same here.
        if (System.getProperty("jdk.net.hosts.file") != null) return List.of();
        if (!Files.isExecutable(program)) return List.of();
        try {
            List<InetAddress> found = new ArrayList<>();
            for (Matcher line = LINE.matcher(runProgram(host)); line.find(); ) {
                found.add(InetAddress.getByName(line.group(1)));
            }
            found.sort(Comparator.comparing(address -> !isPreferred(address)));
            return found;
        } catch (IOException | SecurityException cannotAsk) {
            return List.of();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    /** Whether an address is of the JVM's preferred family: IPv4, unless configured otherwise. */
    private static boolean isPreferred(InetAddress address) {
        return (address instanceof Inet6Address)
                == Boolean.getBoolean("java.net.preferIPv6Addresses");
    }

    private String runProgram(String host) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(program.toString(), "ahosts", host)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try (InputStream output = process.getInputStream()) {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) return "";
            return new String(output.readAllBytes(), StandardCharsets.US_ASCII);
        } finally {
            process.destroyForcibly();
        }
    }
}
