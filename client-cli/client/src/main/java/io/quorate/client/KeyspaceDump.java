package io.quorate.client;

import com.google.protobuf.ByteString;

import io.quorate.client.core.CallKind;
import io.quorate.client.core.Reason;
import io.quorate.v1.DumpKeysRequest;
import io.quorate.v1.DumpKeysResponse;
import io.quorate.v1.DumpLeasesRequest;
import io.quorate.v1.DumpLeasesResponse;
import io.quorate.v1.KeyValue;
import io.quorate.v1.LoadingGrpc;
import io.quorate.v1.SavedLease;
import io.quorate.wire.KeyspaceFile;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** Reads the keys of one keyspace with their revisions, and its leases. */
final class KeyspaceDump {

    record Page(Header header, List<KeyValue> kvs, boolean more) implements CallResult {
        ByteString lastKey() {
            return kvs.get(kvs.size() - 1).getKey();
        }
    }

    private record LeasePage(Header header, List<SavedLease> leases) implements CallResult {}

    private final KvClient client;

    /** The client names the keyspace and its group. */
    KeyspaceDump(KvClient client) {
        this.client = client;
    }

    /** Reads the keys after a key. Revision 0 is the newest. */
    Page page(long revision, ByteString after) {
        var request =
                DumpKeysRequest.newBuilder()
                        .setContext(client.options().place())
                        .setRevision(revision)
                        .setAfter(after)
                        .build();
        Page page =
                client.calls
                        .request(
                                CallKind.LINEARIZABLE_READ,
                                LoadingGrpc.getDumpKeysMethod(),
                                request,
                                KeyspaceDump::page)
                        .await();
        if (page.more() && page.kvs().isEmpty())
            throw KvException.notDone(Reason.PROTOCOL_BROKEN, "a page before the last is empty");
        return page;
    }

    private static Page page(DumpKeysResponse response) {
        return new Page(
                Wire.header(response.getHeader()), response.getKvsList(), response.getMore());
    }

    private List<SavedLease> leases() {
        var request = DumpLeasesRequest.newBuilder().setContext(client.options().place()).build();
        return client.calls
                .request(
                        CallKind.LINEARIZABLE_READ,
                        LoadingGrpc.getDumpLeasesMethod(),
                        request,
                        KeyspaceDump::leases)
                .await()
                .leases();
    }

    private static LeasePage leases(DumpLeasesResponse response) {
        return new LeasePage(Wire.header(response.getHeader()), response.getLeasesList());
    }

    /** Writes the file. It gets its end only if {@code lastCheck} does not throw. */
    SavedKeyspace save(KeyspaceState state, OutputStream out, Runnable lastCheck)
            throws IOException {
        try (var hold = new HistoryHold(client)) {
            return save(state, out, lastCheck, hold);
        }
    }

    private SavedKeyspace save(
            KeyspaceState state, OutputStream out, Runnable lastCheck, HistoryHold hold)
            throws IOException {
        Keyspace keyspace = state.keyspace();
        Page page = page(0, ByteString.EMPTY);
        long revision = page.header().revision();
        // Leases have no history, so read them as near to that revision as possible.
        List<SavedLease> leases = leases();
        var header = io.quorate.v1.Keyspace.newBuilder().setName(keyspace.name());
        header.getLimitsBuilder()
                .setKeysMax(keyspace.keysMax())
                .setBytesMax(keyspace.bytesMax())
                .setValueBytesMax(keyspace.valueBytesMax())
                .setHistoryBytesMax(state.historyBytesMax());
        var file = new KeyspaceFile.Writer(out, header.build(), revision);
        long keys = 0;
        long bytes = 0;
        while (true) {
            file.keys(page.kvs());
            keys += page.kvs().size();
            for (KeyValue kv : page.kvs()) bytes += kv.getKey().size() + kv.getValue().size();
            if (!page.more()) break;
            hold.renewIfDue();
            page = page(revision, page.lastKey());
        }
        file.leases(leases);
        lastCheck.run();
        file.finish();
        return new SavedKeyspace(keyspace.name(), revision, keys, bytes, leases.size());
    }
}
