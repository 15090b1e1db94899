package io.quorate.simulation.model;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.engine.LogId;
import io.quorate.core.state.table.StoredLease;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The reference model of the leases and their keys. No lease of a run holds more keys than one
 * entry may remove.
 */
public final class LeaseModel {

    /**
     * What went with leases that one entry ended.
     *
     * @param keys of the default keyspace
     * @param ofOthers how many of other keyspaces
     * @param ofGone how many of keyspaces that were deleted before, whose rows were still there
     * @param revision of its end
     */
    public record Taken(List<Bytes> keys, int ofOthers, int ofGone, long revision) {}

    /** Learns of the end of leases. */
    public interface Listener {

        /** One was made for the key that an operation put, which is to live so long. */
        void made(long lease, long operation, long ttlNanos);

        /** The time of some was over, and one entry ended them. */
        void ended(List<Long> leases, Taken taken);

        /** Somebody ended one. */
        void revoked(Taken taken);

        /** One ends in a later term than that in which it was granted. */
        void outlivedALeader();
    }

    private static final Comparator<Keys.One> AS_ROWS =
            Comparator.comparingInt(Keys.One::keyspace).thenComparing(Keys.One::key);

    private static final class Known {
        long ttl;
        final long sinceTerm;
        final boolean isOfOneKey;
        final TreeSet<Keys.One> keys = new TreeSet<>(AS_ROWS);
        long deadline;

        Known(long ttl, long sinceTerm, long time, boolean isOfOneKey) {
            this.ttl = ttl;
            this.sinceTerm = sinceTerm;
            this.isOfOneKey = isOfOneKey;
            deadline = time + ttl;
        }
    }

    private final Map<Long, Known> leases = new TreeMap<>();

    /**
     * @param index of the entry, and the lease's id if it asks for none
     */
    Outcome grant(Command.GrantLease grant, long index, long term, long time) {
        long id = grant.lease() == 0 ? index : grant.lease();
        if (isLive(id)) return new Outcome.Refused(new Rejection.LeaseExists(id));
        leases.put(id, new Known(grant.ttlNanos(), term, time, false));
        return look(id, time);
    }

    /**
     * Makes the lease of a key that is put for a time, which goes with that put.
     *
     * @param number of the put among those of the entry that are for a time
     * @return the lease's id
     */
    long grantOfOneKey(LogId entry, int number, long ttl, long time) {
        long id = ofOneKey(entry, number);
        leases.put(id, new Known(ttl, entry.term(), time, true));
        return id;
    }

    /** The id of that lease. */
    static long ofOneKey(LogId entry, int number) {
        return (1L << 62) + entry.index() * 1024 + number;
    }

    Outcome keep(long id, long time) {
        Known known = leases.get(id);
        if (known != null) known.deadline = Math.max(known.deadline, time + known.ttl);
        return look(id, time);
    }

    Outcome look(long id, long time) {
        Known known = leases.get(id);
        if (known == null) return unknown(id);
        return new Outcome.Leased(id, known.ttl, Math.max(0, known.deadline - time));
    }

    static Outcome unknown(long id) {
        return new Outcome.Refused(new Rejection.UnknownLease(id));
    }

    public boolean isLive(long id) {
        return leases.containsKey(id);
    }

    /** Whether no lease is left. */
    public boolean isEmpty() {
        return leases.isEmpty();
    }

    /** Whether a lease was granted in an earlier term. */
    boolean isOlderThan(long term, long id) {
        return leases.get(id).sinceTerm < term;
    }

    /** The lease whose time was over first, if that of any is. */
    Optional<Long> due(long time) {
        return leases.entrySet().stream()
                .filter(lease -> lease.getValue().deadline <= time)
                .min(Map.Entry.comparingByValue(LeaseModel::byDeadline))
                .map(Map.Entry::getKey);
    }

    /**
     * The leases that end together by then: those that clients hold first, each with its keys, as
     * many as one entry may look at.
     */
    List<Long> allDue(long time) {
        List<Long> due = new ArrayList<>();
        int looked = 0;
        for (var lease : inOrder(time)) {
            looked += 1 + lease.getValue().keys.size();
            if (looked > Limits.EXPIRED_KEYS_MAX) break;
            due.add(lease.getKey());
        }
        return due;
    }

    private List<Map.Entry<Long, Known>> inOrder(long time) {
        var byUrgency =
                Comparator.comparing((Map.Entry<Long, Known> lease) -> lease.getValue().isOfOneKey)
                        .thenComparing(Map.Entry.comparingByValue(LeaseModel::byDeadline));
        return leases.entrySet().stream()
                .filter(lease -> lease.getValue().deadline <= time)
                .sorted(byUrgency)
                .toList();
    }

    private static int byDeadline(Known one, Known other) {
        return Long.compare(one.deadline, other.deadline);
    }

    /** Postpones the end of the leases that have a locked key. Answers the others. */
    List<Long> postponeLocked(List<Long> due, Predicate<Keys.One> isLocked, long time) {
        List<Long> free = new ArrayList<>();
        for (long id : due) {
            Known known = leases.get(id);
            if (known.keys.stream().noneMatch(isLocked)) {
                free.add(id);
            } else {
                known.ttl = 0;
                known.deadline = time + 250_000_000;
            }
        }
        return free;
    }

    boolean isPostponed(long id) {
        return leases.containsKey(id) && leases.get(id).ttl == 0;
    }

    /** It is no more. Answers what hung on it. */
    List<Keys.One> end(long id) {
        return new ArrayList<>(leases.remove(id).keys);
    }

    /** A key is put under a lease, or under none (0), or is gone. */
    void moved(Keys.One key, long before, long after) {
        Known left = leases.get(before);
        if (left != null) left.keys.remove(key);
        if (left != null && left.isOfOneKey) leases.remove(before);
        if (after != 0) leases.get(after).keys.add(key);
    }

    /** All of them, as a state's rows have to say. */
    public Map<Long, StoredLease> all() {
        Map<Long, StoredLease> all = new TreeMap<>();
        leases.forEach((id, known) ->
                all.put(
                        id,
                        new StoredLease(known.ttl, known.deadline, new ArrayList<>(known.keys))));
        return all;
    }
}
