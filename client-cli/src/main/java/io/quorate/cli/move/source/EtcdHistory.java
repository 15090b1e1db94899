package io.quorate.cli.move.source;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.cli.base.ConcurrentCalls;
import io.quorate.cli.move.source.MoveException.Why;
import io.quorate.client.Bytes;
import io.quorate.client.KeyValue;
import io.quorate.client.KeyspaceLoader.Event;
import io.quorate.etcd.Etcd.RangeResponse;
import io.quorate.etcd.Etcd.WatchResponse;
import io.quorate.etcd.Mvcc;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Reads the revisions, watch events and leases of a running etcd. Each method may throw a {@link
 * MoveException}. Its reason is {@code CANNOT_RESUME} if etcd has compacted a requested revision.
 */
public final class EtcdHistory implements AutoCloseable {

    private final EtcdSource pages;
    private final EtcdClient etcd;
    private final Duration timeout;
    private final String name;

    /** Connects to etcd, and asks for its cluster id. The timeout is per request. */
    public EtcdHistory(EtcdAccess access, Duration timeout) {
        this.pages = new EtcdSource(access, Bytes.EMPTY, timeout);
        this.etcd = pages.client();
        this.timeout = timeout;
        try {
            this.name = pages.check(() -> false).identity();
        } catch (MoveException failed) {
            pages.close();
            throw failed;
        }
    }

    /** A name for this etcd cluster: the word "etcd" and the cluster id. */
    public String name() {
        return name;
    }

    /** The newest revision, by a linearizable read. */
    public long revision() {
        var header = read(() -> etcd.readKey(Bytes.EMPTY)).getHeader();
        String now = "etcd " + Long.toHexString(header.getClusterId());
        if (!now.equals(name))
            throw new MoveException(Why.ETCD_REFUSED, now + " has taken the address of " + name);
        return header.getRevision();
    }

    /** The oldest revision that can be read: that of the last compaction, or else 1. */
    public long oldestRevision() {
        return read(() -> {
            try {
                etcd.range(Bytes.EMPTY, Bytes.wrap(new byte[] {0, 0}), 1, 1);
                return 1L;
            } catch (StatusRuntimeException failed) {
                if (failed.getStatus().getCode() != Status.Code.OUT_OF_RANGE) throw failed;
                return compactedRevision();
            }
        });
    }

    /**
     * Finds etcd's compacted revision by watching from revision 1. etcd reports that number only in
     * the response that cancels such a watch.
     */
    private long compactedRevision() {
        try (SourceWatch watch = etcd.watch(1)) {
            while (true) {
                List<WatchResponse> responses = watch.take(timeout);
                if (responses.isEmpty())
                    throw Status.DEADLINE_EXCEEDED
                            .withDescription("a watch got no response")
                            .asRuntimeException();
                for (WatchResponse response : responses) {
                    if (response.getCompactRevision() > 0) return response.getCompactRevision();
                    checkGoesOn(response);
                }
            }
        }
    }

    private static void checkGoesOn(WatchResponse response) {
        if (response.getCompactRevision() > 0) throw Status.OUT_OF_RANGE.asRuntimeException();
        if (!response.getCanceled()) return;
        String reason = response.getCancelReason();
        Status status =
                reason.contains("permission denied")
                        ? Status.PERMISSION_DENIED
                        : Status.UNAVAILABLE;
        throw status.withDescription("it cancelled the watch: " + reason).asRuntimeException();
    }

    /** All keys at a revision, in ascending order. They are read a page at a time. */
    public Iterator<KeyValue> keys(long revision) {
        return new Iterator<>() {
            private RangeResponse page = pageFrom(Bytes.EMPTY);
            private int next;
            private Bytes last = Bytes.EMPTY;

            private RangeResponse pageFrom(Bytes start) {
                return read(() -> pages.page(start, Bytes.EMPTY, revision));
            }

            @Override
            public boolean hasNext() {
                if (next == page.getKvsCount() && page.getMore()) {
                    page = pageFrom(EtcdSource.successor(last));
                    next = 0;
                }
                return next < page.getKvsCount();
            }

            @Override
            public KeyValue next() {
                KeyValue kv = EtcdClient.keyValue(page.getKvs(next++));
                last = kv.key();
                return kv;
            }
        };
    }

    /** A key as it was at a revision; empty if it did not exist then. */
    public Optional<KeyValue> key(Bytes key, long revision) {
        return read(() -> etcd.get(key, revision));
    }

    /** Throws if etcd has a lease with a negative id, which Quorate does not support. */
    public void checkLeases() {
        checkIds(read(etcd::leases));
    }

    private static void checkIds(Collection<Long> leases) {
        List<Long> negative = leases.stream().filter(id -> id < 0).sorted().toList();
        if (negative.isEmpty()) return;
        long id = negative.getFirst();
        String others = negative.size() == 1 ? "" : " (and " + (negative.size() - 1) + " more)";
        throw new MoveException(
                Why.ETCD_REFUSED,
                ("etcd's lease %s%s has a negative id, which Quorate cannot keep:"
                                + " give its keys another lease and run"
                                + " 'etcdctl lease revoke -- %s',"
                                + " or import without --keep-revisions")
                        .formatted(id, others, Long.toString(id, 16)));
    }

    /** The TTL with which each of etcd's leases was granted, by lease id. */
    public Map<Long, Duration> leases() {
        var granted =
                new TreeMap<>(read(() -> ConcurrentCalls.call(etcd.leases(), etcd::grantedTtl)));
        granted.values().removeIf(ttl -> !ttl.isPositive());
        checkIds(granted.keySet());
        return granted;
    }

    /** Watches all keys, starting at {@code revision}. */
    public Events events(long revision) {
        return new Events(read(() -> etcd.watch(revision)), revision);
    }

    /**
     * A watch of etcd's changes. The events of each revision are numbered from 0, even if etcd
     * splits that revision across several responses.
     */
    public final class Events implements AutoCloseable {
        private final SourceWatch watch;
        private long revision;
        private int position;
        private long complete;

        private Events(SourceWatch watch, long first) {
            this.watch = watch;
            this.complete = first - 1;
        }

        /**
         * Removes and returns the events received so far. If etcd has sent no response, first waits
         * up to {@code maxWait} for one.
         */
        public List<Event> take(Duration maxWait) {
            return read(() -> numbered(watch.take(maxWait)));
        }

        private List<Event> numbered(List<WatchResponse> responses) {
            List<Event> events = new ArrayList<>();
            for (WatchResponse response : responses) {
                checkGoesOn(response);
                for (Mvcc.Event event : response.getEventsList()) {
                    // The event's type is not copied: a key with version 0 marks a delete.
                    KeyValue kv = EtcdClient.keyValue(event.getKv());
                    position = kv.modRevision() == revision ? position + 1 : 0;
                    revision = kv.modRevision();
                    events.add(new Event(kv, position));
                }
                if (response.getEventsCount() > 0)
                    complete = response.getFragment() ? revision - 1 : revision;
            }
            return events;
        }

        /** The last revision whose events have all been returned by {@link #take}. */
        public long complete() {
            return complete;
        }

        @Override
        public void close() {
            watch.close();
        }
    }

    private <T> T read(Supplier<T> call) {
        try {
            return call.get();
        } catch (StatusRuntimeException failed) {
            Status status = failed.getStatus();
            throw switch (status.getCode()) {
                case OUT_OF_RANGE ->
                        new MoveException(
                                Why.CANNOT_RESUME,
                                "etcd has compacted revisions that were not copied yet");
                case PERMISSION_DENIED,
                        UNAUTHENTICATED,
                        INVALID_ARGUMENT,
                        UNIMPLEMENTED,
                        RESOURCE_EXHAUSTED ->
                        new MoveException(Why.ETCD_REFUSED, pages.unreadable(status));
                default -> new MoveException(Why.ETCD_UNREACHABLE, pages.unreadable(status));
            };
        }
    }

    /** Makes the next request open a new connection, at once. */
    public void reconnect() {
        etcd.reconnect();
    }

    @Override
    public void close() {
        pages.close();
    }
}
