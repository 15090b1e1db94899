package io.quorate.boot.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The file that records this node's most recent attempt to reset root's password. It is written
 * before the reset is proposed, so a crash cannot make the node forget a completed reset.
 *
 * @param passwordHash a salted, slow hash, as for users' passwords
 * @param generation how often root's credentials had been revoked before the reset; -1 if
 *     authentication was off. The reset is done once root's current count is higher than this
 */
public record RootResetFile(String passwordHash, long generation) {

    public static final long USERS_OFF = -1;

    private static final String FILE = "root-reset";
    private static final Pattern TEXT =
            Pattern.compile("hash: (\\S+)\ngeneration: (-1|[0-9]{1,18})\n");

    /** Reads the file; empty if this node has never started a reset. */
    public static Optional<RootResetFile> read(Path dataDir) throws IOException {
        Path path = dataDir.resolve(FILE);
        String whyCorrupt = path + " is corrupt; remove it to reset the password again";
        return ChecksummedFile.readMatching(path, TEXT, () -> new IOException(whyCorrupt))
                .map(parts -> new RootResetFile(parts.group(1), Long.parseLong(parts.group(2))));
    }

    public void write(Path dataDir) throws IOException {
        ChecksummedFile.write(
                dataDir.resolve(FILE),
                "hash: " + passwordHash + "\ngeneration: " + generation + "\n");
    }

    /** Omits the hash, because the result may be logged. */
    @Override
    public String toString() {
        return "reset at generation " + generation;
    }
}
