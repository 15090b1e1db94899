package io.quorate.adapter.rocks;

/** Receives a store's write and flush latencies. Called on the thread that did the work. */
public interface StoreListener {

    /** A listener that ignores everything. */
    StoreListener NONE =
            new StoreListener() {
                @Override
                public void wrote(long nanos) {}

                @Override
                public void flushed(long nanos) {}
            };

    /** Reports how long a batch took to write to the memtables. */
    void wrote(long nanos);

    /** The store has written its memory to the disk. */
    void flushed(long nanos);
}
