package io.quorate.adapter.rocks;

/** Learns how long a store takes. Called on the thread that did the work. */
public interface StoreListener {

    /** A listener that ignores everything. */
    StoreListener NONE =
            new StoreListener() {
                @Override
                public void wrote(long nanos) {}

                @Override
                public void flushed(long nanos) {}
            };

    /** The store has taken a batch. */
    void wrote(long nanos);

    /** The store has written its memory to the disk. */
    void flushed(long nanos);
}
