package io.quorate.client;

import io.quorate.v1.SavedLease;
import io.quorate.wire.KeyspaceFile;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** The keys of a keyspace's file. It collects the leases that it passes. */
final class FileKeys implements Iterator<KeyValue> {

    private final KeyspaceFile.Reader reader;
    private final Runnable afterKey;
    private final List<SavedLease> leases = new ArrayList<>();
    private Iterator<io.quorate.v1.KeyValue> page = Collections.emptyIterator();

    FileKeys(KeyspaceFile.Reader reader, Runnable afterKey) {
        this.reader = reader;
        this.afterKey = afterKey;
    }

    List<SavedLease> leases() {
        return leases;
    }

    @Override
    public boolean hasNext() {
        try {
            while (!page.hasNext()) {
                Optional<KeyspaceFile.Page> next = reader.next();
                if (next.isEmpty()) return false;
                leases.addAll(next.get().leases());
                page = next.get().keys().iterator();
            }
            return true;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public KeyValue next() {
        afterKey.run();
        return Wire.keyValue(page.next());
    }
}
