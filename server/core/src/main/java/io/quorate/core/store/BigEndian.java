package io.quorate.core.store;

import io.quorate.core.Bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Big-endian integers. If not negative, their encodings sort in numeric order. */
public final class BigEndian {

    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private BigEndian() {}

    public static long getLong(Bytes from, int at) {
        return (long) LONG.get(from.array(), from.arrayOffset() + at);
    }

    public static int getInt(byte[] from, int at) {
        return (int) INT.get(from, at);
    }

    public static void putLong(byte[] to, int at, long number) {
        LONG.set(to, at, number);
    }

    public static void putInt(byte[] to, int at, int number) {
        INT.set(to, at, number);
    }
}
