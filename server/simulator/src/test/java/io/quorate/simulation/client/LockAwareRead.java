package io.quorate.simulation.client;

import io.quorate.core.Bytes;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keys;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.RangeCursor;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.simulation.world.Situation;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A linearizable read of keys that transactions may lock. It finds nothing in a deleted keyspace.
 */
public record LockAwareRead(Keys keys) implements ClientRequest<Optional<Map<Bytes, Bytes>>> {

    @Override
    public ReplicaInput.Request request(CallAttempt<Optional<Map<Bytes, Bytes>>> attempt) {
        return new ReplicaInput.Read(
                ReplicaInput.ReadLevel.LINEARIZABLE,
                new ReadCallback() {
                    private boolean metLocks;

                    @Override
                    public Optional<KeySpan> keys() {
                        metLocks = true;
                        return Optional.of(KeySpan.of(keys));
                    }

                    @Override
                    public void serve(KeyValueMachine state, ReplicaPosition position) {
                        if (metLocks) attempt.hit(Situation.READ_BESIDE_LOCKS);
                        attempt.reply(
                                state.keyspaces().isLive(keys.keyspace())
                                        ? Optional.of(read(state))
                                        : Optional.empty());
                    }

                    @Override
                    public void failed(Failure failure) {
                        if (failure instanceof Failure.KeyLocked)
                            attempt.hit(Situation.READ_WAITED_TOO_LONG_FOR_A_LOCK);
                        attempt.refuse(WireFailures.of(failure));
                    }
                });
    }

    private Map<Bytes, Bytes> read(KeyValueMachine state) {
        Map<Bytes, Bytes> found = new TreeMap<>();
        switch (keys) {
            case Keys.One(int keyspace, Bytes key) ->
                    state.get(keyspace, key).ifPresent(live -> found.put(key, live.value()));
            case Keys.Range(int keyspace, Bytes start, Bytes end) -> {
                try (KeyValueView view = state.view();
                        RangeCursor cursor = view.range(keyspace, start, end)) {
                    for (KeyVersion each :
                            cursor.next(Integer.MAX_VALUE, Integer.MAX_VALUE).versions())
                        found.put(each.key(), each.version().value());
                }
            }
        }
        return found;
    }
}
