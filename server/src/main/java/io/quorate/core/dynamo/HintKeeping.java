package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Hinted handoff: stores rows for unreachable replicas, and offers them at each tick (Dynamo, section 4.6). */
final class HintKeeping {

    private static final long KEEP_MILLIS = 3 * 3_600_000;

    private final Site site;
    private final Draft draft;

    /** The hints with an edit that the store does not show yet. */
    private final Set<Hint.Id> changing = new LinkedHashSet<>();

    HintKeeping(Site site) {
        this.site = site;
        this.draft = site.draft;
    }

    /** A hint for which there is no space is dropped. Anti-entropy does its work. */
    void keep(NodeId from, Message.KeepHint ask) {
        var hint = new Hint(ask.hint(), ask.key(), ask.row(), site.wallMillis());
        if (changing.contains(hint.id()) || hint.id().seat() >= site.ring().seats().size()) return;
        long room = site.limits.hintBytesMax() - draft.ledger().burden().hintBytes();
        if (!site.takesEdits() || hint.bytes() > Math.min(room, Merging.ROW_BYTES_MAX)) {
            site.count(RingStatus.Count.HINTS_DROPPED);
            return;
        }
        if (site.stored.hint(hint.id()).isEmpty()) {
            draft.change(
                    draft.ledger().addingHints(1, hint.bytes()),
                    List.of(new Edit.SetHint(hint)),
                    hint.bytes());
            changed(hint.id(), RingStatus.Count.HINTS_KEPT);
        }
        var kept = new Message.HintKept(ask.id());
        draft.onceKept(() -> site.send(from, kept));
    }

    void beat() {
        if (draft.shown().burden().hints() == 0) return;
        site.stir();
        for (NodeId replica : site.ring().replicas()) {
            List<Hint> first = hintsFor(replica, 1);
            if (first.isEmpty()) continue;
            site.send(replica, new Message.HintsWait());
            if (!hasExpired(first.getFirst())) continue;
            for (Hint hint : hintsFor(replica, Integer.MAX_VALUE)) {
                if (hasExpired(hint)) drop(hint, RingStatus.Count.HINTS_DROPPED);
            }
        }
    }

    private boolean hasExpired(Hint hint) {
        return site.wallMillis() - hint.keptMillis() > KEEP_MILLIS;
    }

    /** Any replica gets the hints of a former one, because they may be the last copies. */
    private List<Hint> hintsFor(NodeId replica, int countMax) {
        List<Ring.Seat> seats = site.ring().seats();
        for (int index = 0; index < seats.size(); index++) {
            Ring.Seat seat = seats.get(index);
            if (seat.stage().isReplica() && !seat.node().equals(replica)) continue;
            List<Hint> hints = site.stored.hints(index, countMax);
            if (!hints.isEmpty()) return hints;
        }
        return List.of();
    }

    void handOver(NodeId to, List<Hint.Id> taken) {
        if (!site.takesEdits() || !site.ring().replicas().contains(to)) return;
        for (Hint.Id id : taken) {
            site.stored.hint(id).ifPresent(hint -> drop(hint, RingStatus.Count.HINTS_DELIVERED));
        }
        draft.onceKept(() -> site.send(to, new Message.Hints(hintsFor(to, Integer.MAX_VALUE))));
    }

    private void drop(Hint hint, RingStatus.Count why) {
        if (changing.contains(hint.id())) return;
        draft.change(
                draft.ledger().addingHints(-1, -hint.bytes()),
                List.of(new Edit.DropHint(hint.id())),
                0);
        changed(hint.id(), why);
    }

    private void changed(Hint.Id id, RingStatus.Count how) {
        site.count(how);
        changing.add(id);
        draft.onceKept(() -> changing.remove(id));
    }
}
