package io.quorate.deploy.chaos;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.SystemCommands;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A disk of one member's own that can be full: a file system in a file, mounted by root, since no
 * other one can be filled without harm to whoever shares it.
 */
public final class SmallDisk implements AutoCloseable {

    /** The journal's segments and a store of a round take a fifth of it. */
    private static final String SIZE = "768M";

    private static final long WRITTEN_BYTES = 8 << 20;

    /** The user of the image, to whom the volume of a container belongs. */
    private static final String OWNER = "7101:7101";

    private static final boolean POSSIBLE = possible();

    private final Path image;
    private final Path mounted;
    private final Path filler;
    private final Cleanup made;

    /**
     * A disk with free space.
     *
     * @param directory of its own, and empty
     */
    private SmallDisk(Path directory) {
        image = directory.resolve("image");
        mounted = directory.resolve("mounted");
        filler = mounted.resolve("filler");
        try {
            Files.createDirectory(mounted);
        } catch (IOException cannotMake) {
            throw new UncheckedIOException(cannotMake);
        }
        SystemCommands.run("truncate", "--size", SIZE, image.toString());
        SystemCommands.run("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
        SystemCommands.run("mount", "-o", "loop", image.toString(), mounted.toString());
        made = new Cleanup(this::remove);
        SystemCommands.run("chown", OWNER, mounted.toString());
    }

    /** The disk of one member of a round's cluster, where there can be such. */
    public static Optional<SmallDisk> ofMember(String round, int number) {
        if (!isPossible()) return Optional.empty();
        return Optional.of(new SmallDisk(Distribution.freshDirectory(round + "-disk-" + number)));
    }

    /** Whether there can be such disks on this machine. */
    public static boolean isPossible() {
        return POSSIBLE;
    }

    private static boolean possible() {
        try (var tried =
                new SmallDisk(
                        Distribution.freshDirectory(
                                "trial-disk-" + ProcessHandle.current().pid()))) {
            return tried.mounted.toFile().getUsableSpace() > 0;
        } catch (UncheckedIOException | AssertionError cannot) {
            RequiredTools.expect(
                    false, "a way to fill a disk (root, mkfs.ext4, mount, loop devices)");
            return false;
        }
    }

    public Path directory() {
        return mounted;
    }

    /** Fills the disk: claims most of it, which is quick, and writes until the rest is gone. */
    public void fill() {
        fillUpTo(WRITTEN_BYTES);
        SystemCommands.succeeds(
                List.of(
                        "dd",
                        "if=/dev/zero",
                        "of=" + filler,
                        "bs=1M",
                        "oflag=append",
                        "conv=notrunc"));
    }

    /** Claims all of the free space but this much. */
    public void fillUpTo(long freeBytes) {
        long most = mounted.toFile().getUsableSpace() - freeBytes;
        SystemCommands.succeeds(
                List.of("fallocate", "--length", Long.toString(most), filler.toString()));
    }

    /** Frees the space again. */
    public void clear() {
        SystemCommands.run("rm", "--force", filler.toString());
    }

    @Override
    public void close() {
        made.run();
    }

    /** Unmounts lazily, because any process that still uses it is about to end. */
    private void remove() {
        SystemCommands.run("umount", "--lazy", mounted.toString());
        SystemCommands.run("rm", "--force", image.toString());
    }
}
