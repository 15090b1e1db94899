package io.quorate.cli.backup;

import io.quorate.cli.base.Directories;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** A directory, such as a mounted volume of another machine. */
record DirectoryDestination(Path directory) implements Destination {

    /**
     * Creates the directory but not its parents: a missing parent probably means that a volume is
     * not mounted.
     */
    @Override
    public void create() throws IOException {
        if (Files.exists(directory)) return;
        PrivateFiles.createDirectory(directory);
        Directories.fsyncParentOf(directory);
    }

    @Override
    public Map<String, Long> list() throws IOException {
        if (Files.isRegularFile(directory))
            throw new IOException(directory + " is not a directory");
        var sizes = new HashMap<String, Long>();
        try (var files = Files.newDirectoryStream(directory, Files::isRegularFile)) {
            for (Path file : files) {
                try {
                    sizes.put(file.getFileName().toString(), Files.size(file));
                } catch (NoSuchFileException _) {
                    // Skip the file: another process has just deleted or renamed it.
                }
            }
        }
        return sizes;
    }

    @Override
    public void upload(String name, ScratchFile content) throws IOException {
        Path part = directory.resolve(name + ".part");
        PrivateFiles.createFile(part);
        PrivateFiles.saveAs(directory.resolve(name), part, content.in()::transferTo);
    }

    @Override
    public void download(String name, OutputStream out) throws IOException {
        Files.copy(directory.resolve(name), out);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
