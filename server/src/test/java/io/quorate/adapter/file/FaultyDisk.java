package io.quorate.adapter.file;

import io.quorate.replica.journal.Disk;
import io.quorate.replica.journal.DiskFile;
import io.quorate.replica.journal.DiskFullException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** A real disk that can be told to fail, to be full, or to be slow. */
final class FaultyDisk implements Disk {

    private final Disk disk;
    private final AtomicInteger syncs = new AtomicInteger();
    private volatile boolean isFull;
    private volatile boolean failsSync;
    private volatile boolean failsWrite;
    private volatile CountDownLatch syncWaitsFor = new CountDownLatch(0);

    FaultyDisk(Disk disk) {
        this.disk = disk;
    }

    void full(boolean isFull) {
        this.isFull = isFull;
    }

    /** The next fsync fails, and all after it seem to succeed, as on a real one. */
    void failNextSync() {
        failsSync = true;
    }

    void failNextWrite() {
        failsWrite = true;
    }

    void syncsWaitFor(CountDownLatch latch) {
        syncWaitsFor = latch;
    }

    int syncs() {
        return syncs.get();
    }

    @Override
    public List<Name> list() throws IOException {
        return disk.list();
    }

    @Override
    public DiskFile create(String name, long bytes) throws IOException {
        if (isFull) throw new DiskFullException("no room for " + name, null);
        return new File(disk.create(name, bytes));
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new File(disk.open(name));
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void syncDirectory() throws IOException {
        disk.syncDirectory();
    }

    @Override
    public long newIdentity() {
        return disk.newIdentity();
    }

    private final class File implements DiskFile {

        private final DiskFile file;

        File(DiskFile file) {
            this.file = file;
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            if (failsWrite) {
                failsWrite = false;
                throw new IOException("Input/output error");
            }
            file.write(offset, from);
        }

        @Override
        public int read(long offset, ByteBuffer into) throws IOException {
            return file.read(offset, into);
        }

        @Override
        public void sync() throws IOException {
            try {
                syncWaitsFor.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            syncs.incrementAndGet();
            if (failsSync) {
                failsSync = false;
                throw new IOException("Input/output error");
            }
            file.sync();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
