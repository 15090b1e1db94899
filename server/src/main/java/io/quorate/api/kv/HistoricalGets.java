package io.quorate.api.kv;

import io.quorate.api.group.ReadLevel;
import io.quorate.api.group.ViewReads;
import io.quorate.call.FailureCallback;
import io.quorate.call.WireKeys;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.replica.api.Failure;
import io.quorate.v1.GetResponse;
import io.quorate.v1.ResponseHeader;

import java.util.function.Consumer;

/** Serves gets at a past revision. They run off the event loop, as they may read the disk. */
public final class HistoricalGets {

    private final ViewReads reads;

    public HistoricalGets(ViewReads reads) {
        this.reads = reads;
    }

    /**
     * Reads a key at a revision.
     *
     * @param caller is notified of a failure, on any thread
     * @param then gets the response, on any thread
     */
    void begin(
            KvRequests.Get get,
            ReadLevel.AtRevision level,
            FailureCallback caller,
            Consumer<GetResponse> then) {
        reads.begin(
                level,
                get.keyspace(),
                get.guard(),
                caller,
                (header, view, keyspace) ->
                        reads.pool()
                                .execute(() -> read(get, keyspace, header, view, caller, then)));
    }

    private void read(
            KvRequests.Get get,
            int keyspace,
            ResponseHeader header,
            KeyValueView view,
            FailureCallback caller,
            Consumer<GetResponse> then) {
        var response = GetResponse.newBuilder().setHeader(header);
        try {
            view.getAt(keyspace, get.key(), header.getRevision())
                    .map(version -> WireKeys.keyValue(get.request().getKey(), version))
                    .ifPresent(response::setKv);
            then.accept(response.build());
        } catch (IllegalStateException storeIsClosed) {
            caller.failed(new Failure.ShuttingDown());
        } finally {
            reads.close(view);
        }
    }
}
