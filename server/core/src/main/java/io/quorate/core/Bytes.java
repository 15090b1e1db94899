package io.quorate.core;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;

/**
 * An immutable string of bytes, ordered as unsigned bytes, which is the order of keys everywhere. A
 * slice shares its parent's array.
 */
public final class Bytes implements Comparable<Bytes> {

    public static final Bytes EMPTY = new Bytes(new byte[0], 0, 0);

    private final byte[] array;
    private final int offset;
    private final int length;

    private Bytes(byte[] array, int offset, int length) {
        this.array = array;
        this.offset = offset;
        this.length = length;
    }

    /** Wraps an array, which the caller must not change afterwards. */
    public static Bytes wrap(byte[] array) {
        return array.length == 0 ? EMPTY : new Bytes(array, 0, array.length);
    }

    /** Wraps a part of an array, which the caller must not change afterwards. */
    public static Bytes wrap(byte[] array, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, array.length);
        return new Bytes(array, offset, length);
    }

    public static Bytes utf8(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    public int size() {
        return length;
    }

    public boolean isEmpty() {
        return length == 0;
    }

    public byte at(int index) {
        return array[offset + Objects.checkIndex(index, length)];
    }

    /** The bytes between two indexes, in the same array. */
    public Bytes slice(int from, int to) {
        Objects.checkFromToIndex(from, to, length);
        return new Bytes(array, offset + from, to - from);
    }

    public byte[] toArray() {
        return Arrays.copyOfRange(array, offset, offset + length);
    }

    /** The smallest bytes that sort after these: a copy with a zero byte appended. */
    public Bytes successor() {
        byte[] next = new byte[length + 1];
        System.arraycopy(array, offset, next, 0, length);
        return wrap(next);
    }

    /** Appends the bytes to a buffer that has space for them. */
    public void writeTo(ByteBuffer buffer) {
        buffer.put(array, offset, length);
    }

    /** Copies the bytes into an array that has space for them from {@code at} on. */
    public void copyTo(byte[] to, int at) {
        System.arraycopy(array, offset, to, at, length);
    }

    /** The backing array, for callers that would otherwise copy it. Do not change it. */
    public byte[] array() {
        return array;
    }

    /** Where in {@link #array()} the bytes begin. */
    public int arrayOffset() {
        return offset;
    }

    public boolean startsWith(Bytes prefix) {
        if (prefix.length > length) return false;
        int end = offset + prefix.length;
        return Arrays.equals(array, offset, end, prefix.array, prefix.offset, prefix.end());
    }

    private int end() {
        return offset + length;
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(array, offset, end(), other.array, other.offset, other.end());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes that
                && Arrays.equals(array, offset, end(), that.array, that.offset, that.end());
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (int i = offset; i < offset + length; i++) hash = 31 * hash + array[i];
        return hash;
    }

    /** The bytes in hexadecimal, for messages; long strings are cut. */
    @Override
    public String toString() {
        int shown = Math.min(length, 32);
        String hex = HexFormat.of().formatHex(array, offset, offset + shown);
        return shown == length ? hex : hex + "...(" + length + " bytes)";
    }
}
