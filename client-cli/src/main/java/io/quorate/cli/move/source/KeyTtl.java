package io.quorate.cli.move.source;

public sealed interface KeyTtl {

    KeyTtl ENDLESS = new Endless();

    /**
     * The name of the key's lease in the import's source; empty if the key has no lease. Keys may
     * share a lease.
     */
    String lease();

    /** The key has no time to live. */
    record Endless() implements KeyTtl {
        @Override
        public String lease() {
            return "";
        }
    }

    /** The key has this much time left; 0 if it has expired. */
    record Left(long millis, String lease) implements KeyTtl {}

    /** The key has a lease, and the source does not say how long that lasts. */
    record Unknown(String lease) implements KeyTtl {}
}
