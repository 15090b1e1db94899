package io.quorate.replica.standby;

import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogTail;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The uncommitted entries that this node would bring into a promotion, with a {@link TailTrial} for
 * each group. Under Paxos they include entries that it has copied from the other nodes.
 */
final class LocalTails {

    /** The entries of one message take about this much. A single entry may exceed it. */
    private static final int PAGE_BYTES_MAX = 1 << 20;

    private final StandbyContext context;
    private final SortedMap<GroupId, TailTrial> trials = new TreeMap<>();
    private final SortedMap<GroupId, NavigableMap<Long, LogTail.Accepted>> copies = new TreeMap<>();

    LocalTails(StandbyContext context, SortedMap<GroupId, List<LogTail.Accepted>> stored) {
        this.context = context;
        stored.forEach(this::copy);
    }

    /** Below cluster version 10, a promotion keeps only what is known to be committed. */
    boolean areKept() {
        return context.first().state().clusterVersion() >= ClusterVersion.WITH_SAFE_RECOVERY;
    }

    /**
     * Does a bounded part of the trials, and returns whether a report can be made. A group that
     * still applies entries is not waited for, because its trial would never end.
     */
    boolean advance() {
        if (!areKept()) return true;
        trials.keySet().retainAll(context.groups.keySet());
        boolean areReady = true;
        for (StandbyContext.Group group : context.groups.values()) {
            boolean isApplying = group.state().applied().index() != group.engine().commitIndex();
            NavigableMap<Long, LogTail.Accepted> tail = isApplying ? new TreeMap<>() : of(group);
            TailTrial trial = trials.get(group.id());
            boolean hasMoved = trial != null && trial.isOvertaken();
            if (trial == null || !trial.isOf(group, tail)) {
                trial = new TailTrial(group, group.engine().tail().engine(), tail);
                trials.put(group.id(), trial);
            }
            trial.advance();
            areReady &= trial.isComplete() || (hasMoved && !group.replica().isFrozen());
        }
        return areReady;
    }

    /** A group's trial, as of the last {@link #advance}. */
    Optional<TailTrial> trial(GroupId group) {
        return Optional.ofNullable(trials.get(group));
    }

    /** Frees the memory of the trials. */
    void endTrials() {
        trials.clear();
    }

    /**
     * A group's tail, with the entry of the highest round in each slot. Drops the copies of slots
     * that this node has committed, or has accepted in the same or a higher round.
     */
    private NavigableMap<Long, LogTail.Accepted> of(StandbyContext.Group group) {
        NavigableMap<Long, LogTail.Accepted> tail = new TreeMap<>();
        group.engine().tail().entries().forEach(own -> tail.put(own.entry().index(), own));
        NavigableMap<Long, LogTail.Accepted> copied = copies.get(group.id());
        if (copied == null) return tail;
        copied.headMap(group.engine().commitIndex(), true).clear();
        tail.forEach((slot, own) ->
                copied.computeIfPresent(
                        slot, (_, copy) -> copy.round() > own.round() ? copy : null));
        tail.putAll(copied);
        return tail;
    }

    /** The first of a group's entries between two indexes that fit into one message. */
    List<LogTail.Accepted> page(GroupId group, long from, long to) {
        List<LogTail.Accepted> page = new ArrayList<>();
        if (!context.groups.containsKey(group) || from > to) return page;
        long bytes = 0;
        for (LogTail.Accepted next : of(context.groups.get(group)).tailMap(from).values()) {
            bytes += next.entry().bytes();
            if (next.entry().index() > to || (bytes > PAGE_BYTES_MAX && !page.isEmpty())) break;
            page.add(next);
        }
        return page;
    }

    /** Takes entries that another replica of the group has accepted. */
    void copy(GroupId group, List<LogTail.Accepted> entries) {
        NavigableMap<Long, LogTail.Accepted> copied =
                copies.computeIfAbsent(group, _ -> new TreeMap<>());
        for (LogTail.Accepted next : entries)
            copied.merge(next.entry().index(), next, (a, b) -> b.round() > a.round() ? b : a);
    }

    /** The copied entries that the last {@link #advance} has used. */
    SortedMap<GroupId, List<LogTail.Accepted>> copied() {
        SortedMap<GroupId, List<LogTail.Accepted>> all = new TreeMap<>();
        copies.forEach((group, its) -> all.put(group, List.copyOf(its.values())));
        all.values().removeIf(List::isEmpty);
        return Collections.unmodifiableSortedMap(all);
    }
}
