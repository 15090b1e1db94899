package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.PageBudget;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingRefusals;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest.QuorumMode;
import io.quorate.core.dynamo.api.RingRequest.RepairMode;
import io.quorate.core.dynamo.api.RingSession;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RowPage;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Read repair: merges the replicas' responses to one read, repairs the stale replicas, and
 * responds. A write that only one replica has could be returned by one read and missed by the next.
 * To prevent that, a majority read by default waits until N-R+1 replicas store its result. Every
 * later read of R replicas then reaches at least one of those replicas.
 */
final class ReadRepairer {

    private final RingContext ctx;
    private final RowReplicator replicator;
    private final CallContext callContext;
    private final SortedMap<NodeId, RowPage> pages;
    private final DotSet lost;
    private final int copiesNeeded;
    private final boolean isForBackup;
    private final List<RingReply.Item> items = new ArrayList<>();
    private final List<RingReply.Repaired> repairs = new ArrayList<>();
    private Optional<Bytes> next = Optional.empty();
    private DotSet seen = DotSet.NONE;
    private boolean isConfirmed = true;

    /**
     * How many read repairs the response waits for, plus 1 while rows are still being merged. The
     * extra 1 keeps the response from being sent too early.
     */
    private int pending = 1;

    ReadRepairer(
            RingContext ctx,
            RowReplicator replicator,
            RepairMode repair,
            CallContext callContext,
            SortedMap<NodeId, RowPage> pages,
            DotSet lost) {
        this.ctx = ctx;
        this.replicator = replicator;
        this.callContext = callContext;
        this.pages = pages;
        this.lost = lost;
        int copies = ctx.ring().settings().copies();
        boolean confirms =
                repair == RepairMode.CONFIRMED
                        && callContext.quorum() >= RingSettings.majority(copies);
        this.copiesNeeded = confirms ? copies - callContext.quorum() + 1 : 0;
        this.isForBackup = repair == RepairMode.BACKGROUND_FOR_BACKUP;
        for (RowPage page : pages.values())
            seen = seen.with(isForBackup ? page.seen() : page.seen().base());
    }

    void completeGet(Bytes key) {
        Row merged = merged(key);
        repair(key, merged);
        items.add(item(key, merged));
        countDown();
    }

    void completeRange(int itemsMax) {
        var budget = new PageBudget(ctx.limits);
        next = RowPage.end(pages.values());
        for (Bytes key : RowPage.keys(pages.values())) {
            Row merged = merged(key);
            if (items.size() == itemsMax || !budget.tryAdd(key.size() + merged.bytes())) {
                next = Optional.of(key);
                break;
            }
            repair(key, merged);
            RingReply.Item item = item(key, merged);
            if (!item.values().isEmpty()) items.add(item);
        }
        countDown();
    }

    private Row merged(Bytes key) {
        Row merged = Row.NONE;
        for (RowPage page : pages.values()) merged = merged.merge(page.filled(key));
        seen = seen.with(isForBackup && !isPruned(key, merged) ? merged.dots() : merged.context());
        return LastWriterWins.withoutDeleted(ctx.ring(), merged);
    }

    /** Whether a replica returned a deleted value, and the delete's tombstone is already pruned. */
    private boolean isPruned(Bytes key, Row merged) {
        return merged.siblings().isEmpty()
                && pages.values().stream().anyMatch(page -> !page.filled(key).values().isEmpty());
    }

    private RingReply.Item item(Bytes key, Row merged) {
        var row = new Row(LastWriterWins.visibleValues(ctx.ring(), merged), merged.context());
        long now = ctx.time().correctedMillis();
        List<Sibling> live = row.filter(value -> !value.isExpiredAt(now)).siblings();
        List<Sibling> values =
                switch (ctx.ring().settings().conflict()) {
                    case SIBLINGS, LAST_WRITER_WINS -> live;
                    case COUNTER -> Counters.visibleValues(live);
                    case SET -> Sets.visibleValues(live);
                };
        Bytes context =
                callContext.needsContext() ? ctx.signer.sign(key, row.context()) : Bytes.EMPTY;
        return new RingReply.Item(key, values, context, row, now);
    }

    private void repair(Bytes key, Row merged) {
        if (!RowMerger.fits(ctx.ring(), merged)) {
            isConfirmed &= copiesNeeded == 0;
            return;
        }
        // A lone response differs from the merged row only if a tombstone dropped one of its
        // values.
        if (pages.size() == 1 && !merged.hasTombstone()) return;
        List<NodeId> have = new ArrayList<>();
        List<NodeId> lack = new ArrayList<>();
        for (NodeId replica : pages.keySet()) {
            Optional<RingReply.Repaired> shortfall = shortfall(replica, key, merged);
            shortfall.ifPresent(repairs::add);
            (shortfall.isEmpty() ? have : lack).add(replica);
        }
        if (have.size() < copiesNeeded && ctx.isOverMemoryLimit()) {
            isConfirmed = false;
            return;
        }
        lack.forEach(_ -> ctx.count(RingStatus.Count.READ_REPAIRS));
        if (have.size() >= copiesNeeded) {
            lack.forEach(
                    replica -> ctx.send(replica, new RingMessage.Merge(ctx.nextId(), key, merged)));
            return;
        }
        pending++;
        long timeoutNanos = callContext.nanosLeft(ctx.timers);
        var goal = new RowReplicator.Goal(copiesNeeded, QuorumMode.REPLICAS, timeoutNanos);
        replicator.repair(key, merged, have, goal, this::onRepaired);
    }

    /**
     * What a replica lacks of the merged row, if anything. A replica that differs only in its
     * causal context needs no repair, because writes to other keys cause such differences.
     */
    private Optional<RingReply.Repaired> shortfall(NodeId replica, Bytes key, Row merged) {
        Row its = pages.get(replica).filled(key);
        DotSet lacked = merged.dots().without(its.context());
        DotSet outdated = its.filter(each -> !each.isDelete()).dots().without(merged.dots());
        if (lacked.isEmpty() && outdated.isEmpty()) return Optional.empty();
        return Optional.of(new RingReply.Repaired(replica, key, lacked.list(), outdated.list()));
    }

    private void onRepaired(RowReplicator.Copies copies) {
        isConfirmed &= copies.areEnough();
        countDown();
    }

    /**
     * The ids of the writes that this read saw, which the session's later reads must also see. To
     * keep the session token small, all earlier ids from the same replicas are normally added, so
     * that the ranges have no gaps. But an added id may belong to a write that only a dead replica
     * has, and a backup would wait for that write. So a read for a backup adds ids only if the
     * token would otherwise grow too large.
     */
    private DotSet floor() {
        if (!isForBackup) return seen.gapless();
        int runs = callContext.session().read().with(seen).runCount();
        return runs <= ctx.limits.gapsMax() ? seen : seen.gapless();
    }

    private void countDown() {
        if (--pending > 0) return;
        RingSession session = callContext.session().withRead(floor().without(lost));
        var found = new RingReply.Found(items, next, List.copyOf(pages.keySet()), repairs, session);
        callContext.complete(isConfirmed ? found : RingRefusals.NOT_CONFIRMED);
    }
}
