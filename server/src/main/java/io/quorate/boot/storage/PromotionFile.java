package io.quorate.boot.storage;

import io.quorate.adapter.file.FileDisk;
import io.quorate.core.Bytes;
import io.quorate.core.engine.Members;
import io.quorate.replica.standby.PromotionPlan;
import io.quorate.replica.standby.PromotionState;
import io.quorate.replica.standby.StandbyCodec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@code promotion}: this node's durable state in the vote that promotes a standby site to
 * primary. Most nodes never have this file.
 */
public final class PromotionFile {

    public static final String FILE = "promotion";

    private static final String PREPARED = FILE + ".next";
    private static final Pattern TEXT = Pattern.compile("state: ((?:[0-9a-f]{2})++)\n");

    private PromotionFile() {}

    public static void write(Path dataDir, PromotionState state) throws IOException {
        ChecksummedFile.write(dataDir.resolve(FILE), textOf(state));
    }

    private static String textOf(PromotionState state) {
        return "state: " + HexFormat.of().formatHex(StandbyCodec.encode(state).toArray()) + "\n";
    }

    /**
     * Writes a state to {@code promotion.next}, which has no effect before {@link #finishPrepared}.
     * So a full disk stops a recovery before the recovery changes the journal.
     */
    public static void prepare(Path dataDir, PromotionState state) throws IOException {
        ChecksummedFile.write(dataDir.resolve(PREPARED), textOf(state));
    }

    /**
     * Puts a prepared state in place if its plan has the members that the journal has now, and
     * otherwise deletes it.
     */
    public static void finishPrepared(Path dataDir, Members inJournal) throws IOException {
        Path prepared = dataDir.resolve(PREPARED);
        if (Files.notExists(prepared)) return;
        PromotionPlan plan =
                read(dataDir, PREPARED).plan().orElseThrow(() -> corrupt(dataDir, PREPARED));
        if (plan.epoch() == inJournal.epoch() && plan.members().ids().equals(inJournal.ids()))
            Files.move(prepared, dataDir.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
        else Files.delete(prepared);
        FileDisk.fsync(dataDir);
    }

    /** Durably deletes the file, so that a past site promotion no longer fences this node. */
    public static void delete(Path dataDir) throws IOException {
        if (Files.deleteIfExists(dataDir.resolve(FILE))) FileDisk.fsync(dataDir);
    }

    /** Throws {@code DataDirectoryException} if the file is corrupt. */
    public static PromotionState read(Path dataDir) throws IOException {
        return read(dataDir, FILE);
    }

    private static PromotionState read(Path dataDir, String file) throws IOException {
        Optional<Matcher> parts =
                ChecksummedFile.readMatching(
                        dataDir.resolve(file), TEXT, () -> corrupt(dataDir, file));
        if (parts.isEmpty()) return PromotionState.NONE;
        Bytes encoded = Bytes.wrap(HexFormat.of().parseHex(parts.get().group(1)));
        return StandbyCodec.state(encoded).orElseThrow(() -> corrupt(dataDir, file));
    }

    private static DataDirectoryException corrupt(Path dataDir, String file) {
        String consequence = "and without it kvd cannot tell whether this node is frozen or fenced";
        return DataDirectoryException.corruptFile(dataDir, file, consequence);
    }
}
