package io.quorate.deploy.harness;

import io.quorate.testkit.process.Orphans;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** An ext4 file system in a file, which a test can cut off from its device. Needs root. */
public final class LoopDisk implements AutoCloseable {

    private static final String SIZE = "512M";

    /** The file system syncs nothing by itself, neither periodically nor at a rename. */
    private static final String OPTIONS = "loop,commit=600,noauto_da_alloc";

    private final Path root;
    private final String image;
    private final Process remover;

    /** Makes and mounts an empty one, under a name that no other test uses. */
    public LoopDisk(String name) throws IOException {
        this(Distribution.freshDirectory(name).resolve("disk"), SIZE);
    }

    /** Makes an empty one of a size such as 2G, and mounts it at a new directory. */
    public LoopDisk(Path mountPoint, String size) throws IOException {
        String mkfs = RequiredTools.find("mkfs.ext4", "e2fsprogs").toString();
        root = Files.createDirectory(mountPoint);
        image = root + ".image";
        remover = Orphans.atTheEnd("umount --lazy \"$1\"; rm \"$1.image\"", root.toString());
        SystemCommands.run("truncate", "--size", size, image);
        SystemCommands.run(mkfs, "-q", "-F", "-b", "4096", "-m", "0", image);
        RequiredTools.require(SystemCommands.succeeds(mount()), "the right to mount a loop device");
    }

    private List<String> mount() {
        return List.of("mount", "-o", OPTIONS, image, root.toString());
    }

    public Path root() {
        return root;
    }

    /** An environment on loopback for a node that has its data here. */
    public NodeEnvironment environment() {
        return NodeEnvironment.onLoopback().withData(root.resolve("data"));
    }

    /**
     * Nothing reaches the device any more, not even the file system's own log, and programs get
     * EIO. The kernel has this call for its own tests of power cuts.
     */
    public void cutOff() {
        String xfsIo = RequiredTools.find("xfs_io", "xfsprogs").toString();
        // This name exists only while the image is mounted, so no other file system can be hit.
        SystemCommands.run(xfsIo, "-x", "-c", "shutdown", root.resolve("lost+found").toString());
    }

    /** Drops the system's cache, and mounts what the device holds. No file may be open. */
    public void remount() {
        SystemCommands.run("umount", root.toString());
        SystemCommands.run(mount());
    }

    @Override
    public void close() throws IOException {
        remover.getOutputStream().close();
        remover.onExit().join();
    }
}
