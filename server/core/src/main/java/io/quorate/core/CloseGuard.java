package io.quorate.core;

import java.io.IOException;

/**
 * Closes a resource if the block that opens it fails in any way. The process may outlive a failed
 * start, and must not leak files or locks.
 */
public final class CloseGuard implements AutoCloseable {

    /** An open resource, such as a file or a lock. */
    public interface Resource {
        void close() throws IOException;
    }

    private final Resource resource;
    private boolean isKept;

    public CloseGuard(Resource resource) {
        this.resource = resource;
    }

    /** Marks the block as successful: the resource stays open, and the result owns it. */
    public <T> T keep(T result) {
        isKept = true;
        return result;
    }

    @Override
    public void close() throws IOException {
        if (!isKept) resource.close();
    }
}
