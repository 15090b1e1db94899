package io.quorate.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Version;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaPosition;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** A read of one key: what it saw, or why it saw nothing. */
final class RecordedRead implements ReadCallback {

    private final Bytes key;
    private boolean isComplete;
    private Optional<String> value = Optional.empty();
    private Optional<Failure> failure = Optional.empty();

    RecordedRead(String key) {
        this.key = Bytes.utf8(key);
    }

    @Override
    public void serve(KeyValueMachine state, ReplicaPosition position) {
        assertTrue(!isComplete, "answered twice");
        isComplete = true;
        value =
                state.get(Keyspaces.DEFAULT, key)
                        .map(Version::value)
                        .map(bytes -> new String(bytes.toArray(), StandardCharsets.UTF_8));
    }

    @Override
    public Optional<KeySpan> keys() {
        return Optional.of(KeySpan.ofKey(Keyspaces.DEFAULT, key));
    }

    @Override
    public void failed(Failure why) {
        assertTrue(!isComplete, "answered twice");
        isComplete = true;
        failure = Optional.of(why);
    }

    boolean isComplete() {
        return isComplete;
    }

    Optional<String> value() {
        return value;
    }

    Optional<Failure> failure() {
        return failure;
    }
}
