package io.quorate.cli.move;

import io.quorate.client.Limits;

enum KeyOutcome {
    STORED("stored"),
    EXPIRED("the time to live is over"),
    KEY_SIZE("the key is empty or longer than " + Limits.KEY_BYTES_MAX + " bytes"),
    VALUE_SIZE("the value is larger than the keyspace allows"),
    NOT_A_STRING("the value is not a string"),
    TTL_UNKNOWN("the time to live of the lease is unknown; see --fallback-ttl"),
    TTL_TOO_LONG("the time to live is more than 30 days; see --fallback-ttl"),
    SEVERAL_VALUES("the key has several values, and the keyspace holds one for each key"),
    NOT_A_COUNTER("a counter is a whole number of 64 bits without a time to live");

    private final String description;

    KeyOutcome(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }

    boolean isRefusal() {
        return this != STORED && this != EXPIRED;
    }
}
