package io.quorate.wire;

import com.google.protobuf.ByteString;

import io.quorate.v1.CampaignRequest;
import io.quorate.v1.Compare;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KeyRange;
import io.quorate.v1.LeaderRequest;
import io.quorate.v1.LockRequest;
import io.quorate.v1.Partitioning;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.ProclaimRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.ResignRequest;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnDelete;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnRead;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.UnlockRequest;
import io.quorate.v1.WatchRequest;

import java.util.BitSet;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Maps keys and requests to the partitions of a keyspace. Members and clients must agree on it, and
 * a change would misplace stored keys.
 *
 * @param depth the partition key ends before this many slashes; 0: it is the whole key
 */
public record Partitioner(int count, int depth) {

    private static final ByteString SLASH = ByteString.copyFromUtf8("/");
    private static final ByteString AFTER_SLASH = ByteString.copyFromUtf8("0");

    public static Partitioner of(Partitioning wire) {
        return new Partitioner(wire.getCount(), wire.getDepth());
    }

    public Partitioning toWire() {
        return Partitioning.newBuilder().setCount(count).setDepth(depth).build();
    }

    /** The partition of a key, from 0. */
    public int ofKey(ByteString key) {
        var crc = new CRC32C();
        crc.update(key.substring(0, partitionKeyBytes(key)).asReadOnlyByteBuffer());
        return (int) (crc.getValue() % count);
    }

    private int partitionKeyBytes(ByteString key) {
        int slashes = 0;
        for (int i = 0; depth > 0 && i < key.size(); i++) {
            if (key.byteAt(i) == '/' && ++slashes == depth) return i;
        }
        return key.size();
    }

    /** The partitions that may hold keys of a range: one, or all. An empty end is no bound. */
    public BitSet ofRange(ByteString start, ByteString end) {
        var found = new BitSet();
        if (hasOnePartitionKey(start, end)) found.set(ofKey(start));
        else found.set(0, count);
        return found;
    }

    private boolean hasOnePartitionKey(ByteString start, ByteString end) {
        if (end.size() == start.size() + 1
                && end.startsWith(start)
                && end.byteAt(start.size()) == 0) return true;
        int length = partitionKeyBytes(start);
        if (length == start.size() || end.isEmpty()) return false;
        ByteString last = start.substring(0, length).concat(AFTER_SLASH);
        return ByteString.unsignedLexicographicalComparator().compare(end, last) <= 0;
    }

    /** The partitions of a request's keys, or of a part of it. Empty if it names no key. */
    public BitSet ofRequest(Object request) {
        var found = new BitSet();
        add(request, found);
        return found;
    }

    private void add(Object request, BitSet to) {
        if (request instanceof GetRequest get) {
            to.set(ofKey(get.getKey()));
        } else if (request instanceof PutRequest put) {
            to.set(ofKey(put.getKey()));
            addFence(put.getContext(), to);
        } else if (request instanceof DeleteRequest delete) {
            add(delete.hasRange(), delete.getKey(), delete.getRange(), to);
            addFence(delete.getContext(), to);
        } else if (request instanceof TxnRequest txn) {
            addTxn(txn.getTxn(), to);
            addFence(txn.getContext(), to);
            if (to.isEmpty()) to.set(0);
        } else if (request instanceof PipelineRequest batch) {
            for (PipelineOperation operation : batch.getOperationsList()) add(operation, to);
        } else if (request instanceof RangeRequest range) {
            to.or(ofRange(range.getStart(), range.getEnd()));
        } else if (request instanceof WatchRequest watch) {
            add(watch.hasRange(), watch.getKey(), watch.getRange(), to);
        } else {
            addTxn(request, to);
            addLock(request, to);
        }
    }

    private void add(PipelineOperation operation, BitSet to) {
        if (operation.hasGet()) add(operation.getGet(), to);
        if (operation.hasPut()) add(operation.getPut(), to);
        if (operation.hasDelete()) add(operation.getDelete(), to);
        if (operation.hasTxn()) add(operation.getTxn(), to);
    }

    private void addTxn(Object part, BitSet to) {
        if (part instanceof Txn txn) {
            for (List<?> parts :
                    List.of(txn.getComparesList(), txn.getSuccessList(), txn.getFailureList()))
                parts.forEach(each -> addTxn(each, to));
        } else if (part instanceof Compare compare) {
            add(compare.hasRange(), compare.getKey(), compare.getRange(), to);
        } else if (part instanceof TxnOperation operation) {
            TxnDelete delete = operation.getDelete();
            TxnRead read = operation.getRead();
            if (operation.hasPut()) to.set(ofKey(operation.getPut().getKey()));
            if (operation.hasDelete())
                add(delete.hasRange(), delete.getKey(), delete.getRange(), to);
            if (operation.hasRead()) add(read.hasRange(), read.getKey(), read.getRange(), to);
            if (operation.hasTxn()) addTxn(operation.getTxn(), to);
        }
    }

    private void addLock(Object request, BitSet to) {
        if (request instanceof LockRequest lock) addQueue(lock.getName(), to);
        if (request instanceof CampaignRequest campaign) addQueue(campaign.getName(), to);
        if (request instanceof LeaderRequest leader) addQueue(leader.getName(), to);
        if (request instanceof UnlockRequest unlock) to.set(ofKey(unlock.getFence().getKey()));
        if (request instanceof ResignRequest resign) to.set(ofKey(resign.getFence().getKey()));
        if (request instanceof ProclaimRequest claim) to.set(ofKey(claim.getFence().getKey()));
    }

    /** The keys of a lock or an election lie below its name. */
    private void addQueue(ByteString name, BitSet to) {
        to.or(ofRange(name.concat(SLASH), name.concat(AFTER_SLASH)));
    }

    private void addFence(RequestContext write, BitSet to) {
        if (write.hasFence()) to.set(ofKey(write.getFence().getKey()));
    }

    private void add(boolean isRange, ByteString key, KeyRange range, BitSet to) {
        if (isRange) to.or(ofRange(range.getStart(), range.getEnd()));
        else to.set(ofKey(key));
    }

    /** Why a plain transaction with keys in these partitions is refused. */
    public String whyNoTxn(BitSet partitions) {
        String which =
                partitions.cardinality() == count ? "all partitions" : "partitions " + partitions;
        return "the transaction has keys in "
                + which
                + ": use transact, MultiTxn or kvctl txn's 'in KEYSPACE:', or keys with one"
                + " partition key";
    }
}
