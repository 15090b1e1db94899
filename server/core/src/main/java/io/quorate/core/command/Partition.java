package io.quorate.core.command;

import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Optional;

/**
 * The place of a group among the partitions of its keyspace. Their groups have consecutive numbers,
 * and share the keyspace's name and id.
 *
 * @param depth the partition key ends before this many slashes; 0: it is the whole key
 * @param isDeleting whether the keyspace is to be deleted. Each group's leader then deletes its
 *     part
 */
public record Partition(int index, int count, int depth, boolean isDeleting) {

    public static final int COUNT_MAX = 128;
    public static final int DEPTH_MAX = 16;

    /** Why a keyspace cannot be partitioned in this way; empty if it can. */
    public static Optional<String> whyInvalid(int count, int depth) {
        if (count < 2 || count > COUNT_MAX)
            return Optional.of(
                    "a keyspace has 2 to "
                            + COUNT_MAX
                            + " partitions, not "
                            + Integer.toUnsignedString(count));
        if (depth < 0 || depth > DEPTH_MAX)
            return Optional.of("the depth of a partition key is 0 to " + DEPTH_MAX);
        return Optional.empty();
    }

    public Partition deleting() {
        return new Partition(index, count, depth, true);
    }

    /** This partition's share of a limit. It is never 0, which would mean no limit. */
    public long shareOf(long limit) {
        return limit <= 0 ? limit : Math.max(1, limit / count + (index < limit % count ? 1 : 0));
    }

    public KeyspaceLimits shareOf(KeyspaceLimits limits) {
        return new KeyspaceLimits(
                shareOf(limits.keysMax()),
                shareOf(limits.bytesMax()),
                limits.valueBytesMax(),
                shareOf(limits.historyBytesMax()));
    }

    void write(RowWriter to) {
        to.varint(index).varint(count).varint(depth).flag(isDeleting);
    }

    static Partition read(RowReader from) {
        return new Partition(from.intVarint(), from.intVarint(), from.intVarint(), from.flag());
    }
}
