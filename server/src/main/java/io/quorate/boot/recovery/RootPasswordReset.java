package io.quorate.boot.recovery;

import io.quorate.api.users.RootAccount;
import io.quorate.auth.Secrets;
import io.quorate.boot.exit.StartupException;
import io.quorate.boot.storage.RootResetFile;
import io.quorate.wire.FileFailures;
import io.quorate.wire.SecretFile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * {@code --reset-root}: sets root's password from a file, as soon as the cluster has a leader. Each
 * password is applied only once, so a forgotten flag does not undo a later change. It runs on its
 * own thread, and any thread may close it.
 */
public final class RootPasswordReset implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RootPasswordReset.class);

    /** The most bytes read from the password file; more than the longest password. */
    private static final int FILE_BYTES_MAX = 4 << 10;

    private static final long RETRY_MILLIS = 250;
    private static final long RESPONSE_SECONDS_MAX = 30;

    private final Path file;
    private final String password;
    private final Path dataDir;
    private final int rounds;
    private final CountDownLatch closed = new CountDownLatch(1);
    private Optional<Thread> thread = Optional.empty();

    private RootPasswordReset(Path file, String password, Path dataDir, int rounds) {
        this.file = file;
        this.password = password;
        this.dataDir = dataDir;
        this.rounds = rounds;
    }

    /** Reads the password. A byte order mark and a final line end are not part of it. */
    public static RootPasswordReset read(Path file, Path dataDir, int rounds)
            throws StartupException {
        try (var in = Files.newInputStream(file)) {
            String password = SecretFile.decode(in.readNBytes(FILE_BYTES_MAX));
            Optional<String> invalid = Secrets.whyInvalidPassword(password);
            if (invalid.isPresent()) throw new IOException(invalid.get());
            if (password.lines().count() > 1 || password.endsWith("\n"))
                throw new IOException("it has more than one line");
            return new RootPasswordReset(file, password, dataDir, rounds);
        } catch (IOException refused) {
            throw new StartupException("--reset-root " + file + ": " + describe(refused), refused);
        }
    }

    private static String describe(IOException failure) {
        return switch (failure) {
            case CharacterCodingException _ -> "it is not text in UTF-8";
            default -> FileFailures.reason(failure);
        };
    }

    public synchronized void start(RootAccount root) {
        thread =
                Optional.of(Thread.ofPlatform().name("reset-root").daemon().start(() -> run(root)));
    }

    private void run(RootAccount root) {
        LOG.info("--reset-root waits for a leader");
        try {
            while (!attempt(root)) {
                if (closed.await(RETRY_MILLIS, TimeUnit.MILLISECONDS)) return;
            }
        } catch (IOException failed) {
            if (closed.getCount() > 0) LOG.error("--reset-root did nothing: {}", describe(failed));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** Tries the reset once. Returns false if it has to be retried. */
    private boolean attempt(RootAccount root) throws IOException, InterruptedException {
        try {
            long generation =
                    root.generation()
                            .get(RESPONSE_SECONDS_MAX, TimeUnit.SECONDS)
                            .orElse(RootResetFile.USERS_OFF);
            long before = begin(generation).generation();
            if (generation == RootResetFile.USERS_OFF) {
                LOG.warn(
                        "--reset-root does nothing, because users are off; remove the flag and {}",
                        file);
            } else if (generation != before) {
                LOG.warn(
                        "--reset-root has used the password in {} already; remove the flag and the"
                                + " file, or write another password into it",
                        file);
            } else {
                root.setPassword(password).get(RESPONSE_SECONDS_MAX, TimeUnit.SECONDS);
                LOG.warn("root has the password in {} now; remove --reset-root and the file", file);
            }
            return true;
        } catch (ExecutionException | TimeoutException notYet) {
            LOG.debug("--reset-root tries again: {}", notYet.getMessage());
            return false;
        }
    }

    /**
     * Records on disk that a reset of root's password has begun. If a reset to the same password is
     * already recorded, returns the existing record instead.
     */
    private RootResetFile begin(long generation) throws IOException {
        Optional<RootResetFile> earlier =
                RootResetFile.read(dataDir)
                        .filter(last -> Secrets.matches(password, last.passwordHash()));
        if (earlier.isPresent()) return earlier.get();
        var begun = new RootResetFile(Secrets.hashPassword(password, rounds), generation);
        begun.write(dataDir);
        return begun;
    }

    /** Stops the thread and waits, so that it cannot write after the directory is unlocked. */
    @Override
    public synchronized void close() {
        closed.countDown();
        if (thread.isEmpty()) return;
        thread.get().interrupt();
        try {
            thread.get().join(TimeUnit.SECONDS.toMillis(RESPONSE_SECONDS_MAX));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
