package io.quorate.api.partition;

import com.google.protobuf.ByteString;

import io.quorate.call.WireKeys;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.KeyValue;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.ResponseHeader;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;

/**
 * Serves a range read over several partitions, by merging their keys in ascending order (a k-way
 * merge). A few keys of each partition are buffered. An empty buffer is refilled only when the
 * merge needs that partition's next key. So memory use does not grow with the size of the range,
 * and a request with a small key limit reads few keys. Runs on the event loop.
 */
final class KeyOrderMerge {

    /** How much is read ahead, from all partitions together. */
    private static final int BUFFER_BYTES = 1 << 20;

    /**
     * The memory that one merge reserves, in MiB: the read-ahead buffers plus one response page.
     */
    private static final int MEBIBYTES = 2;

    /**
     * If the client reads nothing for this long, the merge frees its buffers. It reads the dropped
     * keys again when the client resumes.
     */
    private static final long STALL_MILLIS_MAX = 1_000;

    private static final long MEMORY_RETRY_MILLIS = 50;

    /** The keys of one partition that were read, and not sent yet. */
    private static final class Source {
        final GroupId group;
        final long revision;
        final Deque<KeyValue> kvs = new ArrayDeque<>();

        /**
         * The first key in {@code kvs}. If {@code kvs} is empty, the key at which the next read of
         * this partition starts.
         */
        ByteString next = ByteString.EMPTY;

        long keysPerRead;
        boolean hasMore;
        boolean isNextLarge;

        Source(ResponseHeader first, long keysPerRead) {
            this.group = new GroupId(first.getGroup());
            this.revision = first.getRevision();
            this.keysPerRead = keysPerRead;
        }
    }

    private final SplitCall<RangeResponse> call;
    private final PartRequests parts;
    private final LongAdder keysRead;
    private final int bytesPerRead;
    private final PriorityQueue<Source> sources =
            new PriorityQueue<>(
                    Comparator.comparing(
                            source -> source.next, ByteString.unsignedLexicographicalComparator()));
    private final RangeResponse.Builder page = RangeResponse.newBuilder();
    private Optional<Future<?>> timer = Optional.empty();
    private ByteString lastKey = ByteString.EMPTY;
    private long pageBytes;
    private long left;
    private boolean isReading = true;

    KeyOrderMerge(SplitCall<RangeResponse> call, PartRequests parts, LongAdder keysRead) {
        this.call = call;
        this.parts = parts;
        this.keysRead = keysRead;
        this.bytesPerRead = BUFFER_BYTES / Math.max(1, parts.groups().size());
        this.left = parts.limit();
    }

    /**
     * Starts the merge. With a limit of L keys and N partitions, the first read asks each partition
     * for about 2 * L / N keys. That is nearly always enough to avoid a second read.
     */
    void begin() {
        call.memory.hold(MEBIBYTES);
        call.onEnd(this::stopTimer);
        call.onReady(this::merge);
        long keys =
                Math.min(
                        left,
                        Math.min(left, BUFFER_BYTES) * 2 / Math.max(1, parts.groups().size()) + 2);
        call.askAll(
                parts.groups(),
                KvGrpc.getRangeMethod(),
                group -> parts.first(group).setLimit(keys).setBytesMax(bytesPerRead).build(),
                firsts -> {
                    page.setHeader(
                            parts.header(firsts.stream().map(RangeResponse::getHeader).toList()));
                    firsts.forEach(first -> add(new Source(first.getHeader(), keys), first));
                    resume();
                });
    }

    private void add(Source source, RangeResponse read) {
        if (read.getKvsCount() == 0) return;
        keysRead.add(read.getKvsCount());
        source.next = read.getKvs(0).getKey();
        source.isNextLarge = read.getValueOmitted();
        source.hasMore = read.getMore() || source.isNextLarge;
        if (!source.isNextLarge) source.kvs.addAll(read.getKvsList());
        sources.add(source);
    }

    private void resume() {
        isReading = false;
        merge();
    }

    private void merge() {
        if (isReading) return;
        stopTimer();
        while (!sources.isEmpty() && (left > 0 || isListed(sources.element().next))) {
            if (pageBytes >= MergedRanges.PAGE_BYTES) sendPage();
            if (call.hasEnded()) return;
            if (pageBytes == 0 && !call.isReady()) {
                timer = Optional.of(call.schedule(STALL_MILLIS_MAX, this::dropBuffers));
                return;
            }
            if (!call.memory.tryHold(MEBIBYTES)) {
                timer = Optional.of(call.schedule(MEMORY_RETRY_MILLIS, this::merge));
                return;
            }
            Source source = sources.remove();
            if (source.kvs.isEmpty()) {
                read(source);
                return;
            }
            take(source);
        }
        call.finish(page.setLast(true).setMore(!sources.isEmpty()).build());
    }

    private void take(Source source) {
        KeyValue kv = source.kvs.remove();
        if (!isListed(kv.getKey())) {
            page.addKvs(kv);
            pageBytes += kv.getSerializedSize();
            lastKey = kv.getKey();
            left--;
        }
        if (source.kvs.isEmpty() && !source.hasMore) return;
        source.next =
                source.kvs.isEmpty() ? WireKeys.after(kv.getKey()) : source.kvs.element().getKey();
        sources.add(source);
    }

    /**
     * Whether this key duplicates the entry that was just added to the response. That can happen
     * only in a range read with a delimiter, which returns a common prefix such as "a/" in place of
     * the keys under it. Several partitions can return the same prefix.
     */
    private boolean isListed(ByteString key) {
        return key.equals(lastKey) && !parts.whole.getDelimiter().isEmpty();
    }

    /**
     * Refills a partition's buffer. If the partition's next value is too large for the buffer,
     * reads only that one key.
     */
    private void read(Source source) {
        isReading = true;
        source.keysPerRead = Math.min(BUFFER_BYTES, 2 * source.keysPerRead);
        RangeRequest.Builder request = parts.at(source.revision).setStart(source.next);
        if (source.isNextLarge) request.setLimit(1);
        else request.setLimit(Math.clamp(left, 1, source.keysPerRead)).setBytesMax(bytesPerRead);
        call.read(
                source.group,
                KvGrpc.getRangeMethod(),
                request.build(),
                keys -> add(source, keys),
                this::resume);
    }

    private void sendPage() {
        RangeResponse full = page.build();
        page.clearKvs();
        pageBytes = 0;
        call.send(full);
    }

    private void dropBuffers() {
        for (Source source : sources) {
            source.hasMore = true;
            source.kvs.clear();
        }
        call.memory.hold(0);
    }

    private void stopTimer() {
        timer.ifPresent(future -> future.cancel(false));
        timer = Optional.empty();
    }
}
