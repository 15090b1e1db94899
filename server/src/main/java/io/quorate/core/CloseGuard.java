package io.quorate.core;

import java.io.IOException;

/**
 * Closes a resource if the block that opens it fails in any way. The process may go on after a
 * failed start, and must not keep files or locks then.
 */
public final class CloseGuard implements AutoCloseable {

    /** Something that is open. */
    public interface Resource {
        void close() throws IOException;
    }

    private final Resource resource;
    private boolean isKept;

    public CloseGuard(Resource resource) {
        this.resource = resource;
    }

    /** The block has succeeded: the resource stays open, and belongs to this result. */
    public <T> T keep(T result) {
        isKept = true;
        return result;
    }

    @Override
    public void close() throws IOException {
        if (!isKept) resource.close();
    }
}
