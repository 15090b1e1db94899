package io.quorate.cli.kv;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorate.cli.base.ByteOrderMark;
import io.quorate.cli.base.TempFileName;
import io.quorate.cli.output.FileErrors;
import io.quorate.client.KvClient;
import io.quorate.client.Session;
import io.quorate.client.Token;
import io.quorate.client.core.Guarantee;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Saves a session token in a file from one command to the next. */
final class SessionFile {

    /** The maximum size of a session file. Every valid session token is smaller. */
    private static final int BYTES_MAX = 128 << 10;

    @Option(
            names = "--session",
            paramLabel = "FILE",
            description =
                    "Continue the session in FILE, and save there what the command reads and"
                            + " writes. FILE is created if it does not exist. Any member that has"
                            + " caught up with the session answers its reads.")
    private Optional<Path> file;

    @Option(
            names = "--guarantees",
            split = ",",
            paramLabel = "G,...",
            hideParamSyntax = true,
            converter = Names.class,
            description =
                    "What the session guarantees: read-your-writes, monotonic-reads,"
                            + " monotonic-writes, writes-follow-reads. Default: all of them")
    private List<Guarantee> guarantees = List.of();

    /** Parses the names of guarantees, such as {@code read-your-writes}. */
    static final class Names implements ITypeConverter<Guarantee> {

        @Override
        public Guarantee convert(String text) {
            List<String> names = Stream.of(Guarantee.values()).map(Names::name).toList();
            if (names.contains(text)) return Guarantee.values()[names.indexOf(text)];
            String valid = "the guarantees are " + String.join(", ", names);
            throw new TypeConversionException("'" + text + "' is not a guarantee; " + valid);
        }

        private static String name(Guarantee guarantee) {
            return guarantee.words().replace(' ', '-');
        }
    }

    /** Whether a session file was given, so that the command runs in a session. */
    boolean isNamed() {
        return file.isPresent();
    }

    boolean hasGuarantees() {
        return !guarantees.isEmpty();
    }

    /**
     * Resumes the session whose token is saved in the file.
     *
     * @throws IllegalArgumentException if the file has no valid token
     */
    Session open(KvClient client) throws IOException {
        Set<Guarantee> promised =
                guarantees.isEmpty() ? EnumSet.allOf(Guarantee.class) : EnumSet.copyOf(guarantees);
        return client.session(read(file.orElseThrow())).with(promised);
    }

    /**
     * Saves the session token to the file. First merges in any token that another kvctl command has
     * saved there in the meantime.
     */
    void save(Session session) throws IOException {
        Path path = file.orElseThrow();
        try {
            if (isSaved(session, path)) return;
            // Replace a symbolic link's target, not the link: others may use the target's path.
            Path real = Files.exists(path) ? path.toRealPath() : path;
            try (var _ = LockFile.acquire(real)) {
                if (!isSaved(session, real)) write(real, session.token());
            }
        } catch (IOException | IllegalArgumentException notSaved) {
            String what = "the command was done, but the session could not be saved in " + path;
            throw new IOException(what + ": " + FileErrors.reason(notSaved), notSaved);
        }
    }

    /**
     * Merges the session token saved in the file into {@code session}. Returns true if the merged
     * token equals the saved one, so that the file need not be rewritten.
     */
    private static boolean isSaved(Session session, Path path) throws IOException {
        Token there = read(path);
        session.merge(there);
        return session.token().equals(there);
    }

    /**
     * Reads the session token from a file. If the file is missing or empty (as from mktemp),
     * returns the token of a new session.
     *
     * @throws IllegalArgumentException if the file has no valid token
     */
    static Token read(Path path) throws IOException {
        FileErrors.checkIsNoDirectory(path);
        try {
            if (Files.size(path) == 0) return Token.NONE;
            if (Files.size(path) > BYTES_MAX) throw new IllegalArgumentException("it is too long");
            byte[] text = ByteOrderMark.strip(path.toString(), Files.readAllBytes(path));
            return Token.parse(new String(text, StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException begins) {
            return Token.NONE;
        } catch (IllegalArgumentException mangled) {
            throw new IllegalArgumentException(
                    "the session in " + path + " cannot be read: " + mangled.getMessage(), mangled);
        }
    }

    /** Replaces the file atomically: a reader finds the old or new token, even after a crash. */
    private static void write(Path path, Token token) throws IOException {
        Path temp = TempFileName.of(path);
        try (var channel = FileChannel.open(temp, CREATE, TRUNCATE_EXISTING, WRITE)) {
            var text = StandardCharsets.US_ASCII.encode(token + "\n");
            while (text.hasRemaining()) channel.write(text);
            channel.force(true);
            Files.move(temp, path, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temp);
        }
    }
}
