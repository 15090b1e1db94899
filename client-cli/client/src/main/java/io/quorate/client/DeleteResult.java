package io.quorate.client;

/** The result of a delete: {@code count} keys existed and were removed. */
public record DeleteResult(Header header, long count) implements CallResult {

    /** Whether at least one key existed. */
    public boolean deleted() {
        return count > 0;
    }
}
