package io.quorate.wire;

import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Says in words why a file operation failed. For the commonest causes, Java names only a path. */
public final class FileFailures {

    private FileFailures() {}

    /** The message of any failure. That of a file operation has the file and the cause. */
    public static String message(Throwable failed) {
        if (!(failed instanceof FileSystemException at)) return reason(failed);
        return at.getReason() == null ? at.getMessage() + ": " + reason(at) : at.getMessage();
    }

    /** The cause of a failure, without the name of the file if Java keeps the two apart. */
    public static String reason(Throwable failed) {
        if (failed instanceof AccessDeniedException) return "permission denied";
        if (failed instanceof NoSuchFileException) return "there is no such file";
        if (failed instanceof FileAlreadyExistsException) return "it exists already";
        if (failed instanceof NotDirectoryException) return "it is not a directory";
        if (failed instanceof DirectoryNotEmptyException) return "the directory is not empty";
        String said =
                failed instanceof FileSystemException at ? at.getReason() : failed.getMessage();
        return said == null ? failed.getClass().getSimpleName() : said;
    }
}
