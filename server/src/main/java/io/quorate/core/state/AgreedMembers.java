package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembersCodec;
import io.quorate.core.store.Family;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.Optional;

/** The members of the group. They have a row in META once an entry has changed them. */
final class AgreedMembers implements StateTable {

    private final Store store;
    private final LiveDigest digest;
    private Optional<Bytes> pending = Optional.empty();

    AgreedMembers(Store store, LiveDigest digest) {
        this.store = store;
        this.digest = digest;
    }

    /** The members after the last batch, read from the store. */
    Optional<Members> committed() {
        return store.get(Family.META, Rows.MEMBERS_KEY).map(MembersCodec::decode);
    }

    /** The members after the last entry, whichever batch it is in. */
    Members now() {
        return pending.map(MembersCodec::decode).or(this::committed).orElse(Members.NONE);
    }

    Outcome change(Bytes encoded) {
        pending = Optional.of(encoded);
        return new Outcome.Nothing();
    }

    @Override
    public void begin() {
        pending = Optional.empty();
    }

    @Override
    public void write(StoreBatch batch) {
        if (pending.isPresent()) digest.put(batch, Rows.MEMBERS_KEY, pending.get());
    }

    @Override
    public void commit() {
        pending = Optional.empty();
    }
}
