package io.quorate.cli.move.source;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.cli.move.source.MoveException.Why;
import io.quorate.client.Bytes;
import io.quorate.client.HostPort;
import io.quorate.etcd.Etcd.RangeResponse;
import io.quorate.wire.HandshakeErrors;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A running etcd, read page by page at one revision. */
public final class EtcdSource implements Source {

    /**
     * The target size of a page, in bytes. etcd can limit a page only by its number of keys, so
     * this source adjusts the key limit after each page to approach the target.
     */
    private static final long PAGE_BYTES_AIM = 4 << 20;

    private static final int PAGE_KEYS_FIRST = 16;

    /** The most keys in a page. It is high because etcd scans the whole range for every page. */
    private static final int PAGE_KEYS_MAX = 8_192;

    private final HostPort address;
    private final EtcdClient etcd;
    private final Bytes readableKey;
    private int pageKeys = PAGE_KEYS_FIRST;
    private BooleanSupplier isInterrupted = () -> false;

    /**
     * Creates a source that does not connect to etcd until the first request.
     *
     * @param prefix the prefix of the keys to import. To learn etcd's current revision, the source
     *     reads the prefix itself as a key, because the etcd user might lack permission for keys
     *     outside the prefix
     * @param timeout the timeout of each request
     */
    public EtcdSource(EtcdAccess access, Bytes prefix, Duration timeout) {
        this.address = access.address();
        this.readableKey = prefix;
        this.etcd = new EtcdClient(access, timeout);
    }

    @Override
    public Checked check(BooleanSupplier isInterrupted) {
        this.isInterrupted = isInterrupted;
        try {
            var now = etcd.readKey(readableKey).getHeader();
            String identity = "etcd " + Long.toHexString(now.getClusterId());
            return new Checked(identity, now.getRevision(), now.getRevision());
        } catch (StatusRuntimeException failed) {
            throw stopped(failed.getStatus());
        }
    }

    @Override
    public List<String> read(Bytes prefix, Position after, Entry.Sink sink) throws IOException {
        try {
            if (after.entries() > 0 && !hasKeysUpTo(after, prefix))
                throw new MoveException(
                        Why.CANNOT_RESUME,
                        "the checkpoint is of another etcd, since etcd at "
                                + address
                                + " had other keys or values: check the address, or delete the"
                                + " checkpoint to begin again");
            Bytes start = after.entries() == 0 ? prefix : successor(after.lastKey());
            while (true) {
                RangeResponse page = page(start, prefix.prefixEnd(), after.revision());
                var kvs = EtcdClient.kvs(page);
                for (Entry entry : etcd.withTtls(kvs)) sink.accept(entry);
                if (!page.getMore()) return warnings(after.revision());
                start = successor(kvs.getLast().key());
            }
        } catch (StatusRuntimeException failed) {
            throw stopped(failed.getStatus());
        }
    }

    /**
     * Before an import resumes, checks that this is the same etcd that the earlier run copied from.
     * The check rereads the keys that were already copied, and compares their checksum with the
     * checksum saved in the import's checkpoint. Comparing cluster ids would not be enough, because
     * all etcd clusters with the default name and peer URL have the same id.
     */
    private boolean hasKeysUpTo(Position done, Bytes prefix) {
        if (done.checksum().isEmpty()) return etcd.get(done.lastKey(), done.revision()).isPresent();
        long sum = 0;
        for (Bytes start = prefix; ; ) {
            MoveException.check(isInterrupted);
            RangeResponse page = page(start, successor(done.lastKey()), done.revision());
            var kvs = EtcdClient.kvs(page);
            for (var kv : kvs)
                sum += new Entry(kv.key(), Optional.of(kv.value()), KeyTtl.ENDLESS).checksum();
            if (!page.getMore()) return sum == done.checksum().getAsLong();
            start = successor(kvs.getLast().key());
        }
    }

    EtcdClient client() {
        return etcd;
    }

    /** Reads the first keys of a range, as many as fit a page. */
    RangeResponse page(Bytes start, Bytes end, long revision) {
        while (true) {
            try {
                RangeResponse page = etcd.range(start, end, pageKeys, revision);
                long bytes = 0;
                for (var kv : page.getKvsList()) bytes += kv.getKey().size() + kv.getValue().size();
                long fitting = pageKeys * PAGE_BYTES_AIM / Math.max(1, bytes);
                pageKeys = Math.clamp(fitting, 1, Math.min(2 * pageKeys, PAGE_KEYS_MAX));
                return page;
            } catch (StatusRuntimeException failed) {
                boolean isTooLarge = failed.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED;
                if (!isTooLarge || pageKeys == 1) throw failed;
                pageKeys = Math.min(pageKeys / 2, PAGE_KEYS_FIRST);
            }
        }
    }

    private List<String> warnings(long copied) {
        long latest = etcd.readKey(readableKey).getHeader().getRevision();
        if (latest == copied) return List.of();
        String read = "kvctl read revision " + copied;
        return List.of("etcd has changed meanwhile: " + read + ", and etcd is at " + latest);
    }

    static Bytes successor(Bytes key) {
        return Bytes.wrap(Arrays.copyOf(key.toArray(), key.size() + 1));
    }

    String unreadable(Status status) {
        String facts =
                status.getCause() == null
                        ? status.getDescription()
                        : HandshakeErrors.describe(status.getCause())
                                .orElse(status.getCause().getMessage());
        return "etcd at " + address + " could not be read (" + facts + ")";
    }

    private MoveException stopped(Status status) {
        String failed = unreadable(status) + ": ";
        return switch (status.getCode()) {
            case UNAVAILABLE ->
                    new MoveException(
                            Why.ETCD_UNREACHABLE,
                            failed + "check the address, --etcd-cacert and --etcd-cert");
            case DEADLINE_EXCEEDED ->
                    new MoveException(
                            Why.ETCD_UNREACHABLE, failed + "allow more time with --timeout");
            case OUT_OF_RANGE ->
                    new MoveException(
                            Why.CANNOT_RESUME,
                            failed + "delete the checkpoint, if there is one, and begin again");
            default ->
                    new MoveException(
                            Why.ETCD_REFUSED,
                            failed + "check the address, --etcd-user and its rights");
        };
    }

    @Override
    public void close() {
        etcd.close();
    }
}
