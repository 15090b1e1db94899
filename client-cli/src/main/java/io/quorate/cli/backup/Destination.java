package io.quorate.cli.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;

/** A place for files: a directory, or a prefix in an S3 bucket. {@code toString} names it. */
interface Destination extends AutoCloseable {

    /**
     * Parses {@code s3://BUCKET/PREFIX} or the path of a directory.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    static Destination of(String text, Map<String, String> environment) {
        if (text.startsWith("s3://")) return S3Destination.of(text, environment);
        if (text.isEmpty() || text.equals("-") || text.matches("(?i)(s3:|[a-z][a-z0-9]*://).*"))
            throw new IllegalArgumentException(
                    "DEST is a directory or s3://BUCKET/PREFIX, not '" + text + "'");
        return new DirectoryDestination(Path.of(text));
    }

    /** Creates the directory if it is missing. Does nothing for S3: the bucket must exist. */
    default void create() throws IOException {}

    /** Maps each file's name to its size. Files in subdirectories are not listed. */
    Map<String, Long> list() throws IOException;

    /** Stores a file durably. It appears under its name only when it is complete. */
    void upload(String name, ScratchFile content) throws IOException;

    void download(String name, OutputStream out) throws IOException;

    /** Deletes a file if it exists. */
    void delete(String name) throws IOException;

    @Override
    default void close() {}
}
