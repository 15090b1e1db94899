package io.quorate.adapter.rocks;

import io.quorate.core.Bytes;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

import java.nio.ByteBuffer;

/**
 * A native write batch that is filled through direct buffers, and reused. It takes a native call
 * for each row, but copies each value only twice. A {@link RocksBatch#serialized} batch is copied
 * five times, into new memory. One thread at a time may use it.
 */
final class DirectBatch implements AutoCloseable {

    final WriteBatch rows = new WriteBatch();
    private ByteBuffer keyBuffer = ByteBuffer.allocateDirect(0);
    private ByteBuffer valueBuffer = ByteBuffer.allocateDirect(0);

    void put(ColumnFamilyHandle family, Bytes key, Bytes value) throws RocksDBException {
        keyBuffer = copy(key, keyBuffer);
        valueBuffer = copy(value, valueBuffer);
        rows.put(family, keyBuffer, valueBuffer);
    }

    /** Copies the bytes into the buffer, or into a larger one if they do not fit. */
    private static ByteBuffer copy(Bytes bytes, ByteBuffer reused) {
        ByteBuffer buffer =
                bytes.size() <= reused.capacity()
                        ? reused.clear()
                        : ByteBuffer.allocateDirect(Math.max(bytes.size(), 2 * reused.capacity()));
        bytes.writeTo(buffer);
        return buffer.flip();
    }

    @Override
    public void close() {
        rows.close();
    }
}
