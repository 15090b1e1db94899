package io.quorate.client;

/**
 * The keys are removed.
 *
 * @param count how many existed
 */
public record DeleteResult(Header header, long count) implements CallResult {

    /** Whether at least one key existed. */
    public boolean deleted() {
        return count > 0;
    }
}
