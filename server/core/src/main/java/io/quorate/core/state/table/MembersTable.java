package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.Outcome;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembersCodec;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.StateTable;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.Optional;

/** The members of the group. The store has no row for them until a log entry changes them. */
public final class MembersTable implements StateTable {

    private final Store store;
    private final IncrementalDigest digest;
    private Optional<Bytes> pending = Optional.empty();

    public MembersTable(Store store, IncrementalDigest digest) {
        this.store = store;
        this.digest = digest;
    }

    /** The members as of the last batch of log entries that was written to the store. */
    public Optional<Members> committed() {
        return store.meta(RowLayout.MEMBERS_KEY).map(MembersCodec::decode);
    }

    /** The members after the last applied entry, even if its batch is not in the store yet. */
    public Members now() {
        return pending.map(MembersCodec::decode).or(this::committed).orElse(Members.NONE);
    }

    public Outcome change(Bytes encoded) {
        pending = Optional.of(encoded);
        return new Outcome.Nothing();
    }

    @Override
    public void begin() {
        pending = Optional.empty();
    }

    @Override
    public void write(StoreBatch batch) {
        if (pending.isPresent()) digest.put(batch, RowLayout.MEMBERS_KEY, pending.get());
    }

    @Override
    public void commit() {
        pending = Optional.empty();
    }
}
