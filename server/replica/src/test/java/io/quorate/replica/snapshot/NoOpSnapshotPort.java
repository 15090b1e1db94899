package io.quorate.replica.snapshot;

import io.quorate.core.Bytes;

/** A port that ignores all calls. Tests override the methods that they check. */
class NoOpSnapshotPort implements SnapshotPort {

    @Override
    public long initialSnapshotIndex() {
        return 0;
    }

    @Override
    public void take() {}

    @Override
    public void read(long ticket, SnapshotMessage.ChunkRequest chunk) {}

    @Override
    public void release(Bytes snapshot) {}

    @Override
    public void begin(Manifest manifest) {}

    @Override
    public void write(Bytes snapshot, int file, long offset, Bytes content) {}

    @Override
    public void finish(Bytes snapshot) {}

    @Override
    public void install(Bytes snapshot) {}

    @Override
    public void retire() {}

    @Override
    public void drop() {}
}
