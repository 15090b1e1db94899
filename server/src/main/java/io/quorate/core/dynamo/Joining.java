package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Bootstraps a replica: decides with which peers it runs a full sync, one at a time. A replica that is new or has lost writes serves when it has run one with every other holder. It then has each acknowledged write of which
 * any copy is left, whatever W that write had.
 */
final class Joining {

    private final Site site;
    private final Merging merging;
    private final Comparing comparing;

    /** The peers with which a full sync has completed since the last loss. */
    private final Set<NodeId> walked = new TreeSet<>();

    /** The peers that had the same clock and other values. */
    private final Set<NodeId> differing = new TreeSet<>();

    private Optional<Walk> walk = Optional.empty();
    private boolean hasWalkedACompletePeer;

    Joining(Site site, Merging merging, Comparing comparing) {
        this.site = site;
        this.merging = merging;
        this.comparing = comparing;
    }

    boolean isWalking() {
        return walk.isPresent();
    }

    /** Whether it has the rows of a replica that served: its own, or those of a peer. */
    boolean hasData() {
        return site.is(Condition.SERVING) || hasWalkedACompletePeer;
    }

    /** Stops serving, because acknowledged writes may be gone. */
    void lost(String evidence) {
        Ledger ledger = site.draft.ledger();
        boolean isDamaged = ledger.standing() instanceof Ledger.Standing.Damaged;
        site.draft.change(isDamaged ? ledger : ledger.with(new Ledger.Standing.Incomplete()));
        if (site.is(Condition.OUTSIDE)) return;
        walked.clear();
        hasWalkedACompletePeer = false;
        walk.ifPresent(Walk::giveUp);
        site.count(RingStatus.Count.LOSSES);
        site.note("serves nothing until it has merged the other replicas, because " + evidence);
        comparing.hurry();
    }

    void heard(NodeId from, Report its) {
        if (!site.is(Condition.SERVING) || !site.peers().contains(from)) return;
        Report own = comparing.own(from);
        if (!own.seen().covers(its.yours())) {
            lost(from + " knows of writes that this disk once had");
        } else if (own.isCalm()
                && its.digest() != own.digest()
                && comparing.all(
                        site.peers(), each -> each.isCalm() && each.seen().equals(own.seen()))) {
            differing.add(from);
        }
    }

    /** Ends a full sync that is no longer needed, begins one that is, or begins to serve. */
    void look() {
        walk.filter(current -> !needs(current.peer())).ifPresent(Walk::giveUp);
        if (isWalking() || !site.takesRows()) return;
        if (isJoining() && walked.containsAll(site.peers())) {
            site.draft.change(site.draft.ledger().with(new Ledger.Standing.Joined(site.seat())));
            site.note("has merged the other replicas, and serves");
        }
        walk =
                site.peers().stream()
                        .filter(peer -> needs(peer) && comparing.of(peer).isPresent())
                        .findFirst()
                        .map(this::walk);
    }

    private Walk walk(NodeId peer) {
        boolean isComplete = comparing.all(List.of(peer), Report::isComplete);
        return new Walk(
                site,
                merging,
                peer,
                end -> {
                    hasWalkedACompletePeer |= isComplete && end == Walk.End.COMPLETE;
                    ended(peer, end);
                });
    }

    private boolean isJoining() {
        return site.draft.ledger().condition(site.self) == Condition.JOINING;
    }

    private boolean needs(NodeId peer) {
        if (!site.peers().contains(peer)) return false;
        if (isJoining()) return !walked.contains(peer);
        Dots seen = site.draft.clock().seen();
        return differing.contains(peer)
                || !comparing.all(List.of(peer), its -> seen.covers(its.unlisted()));
    }

    void take(Message.Walked answer) {
        walk.ifPresent(current -> current.take(answer));
    }

    private void ended(NodeId peer, Walk.End end) {
        walk = Optional.empty();
        differing.remove(peer);
        if (end == Walk.End.COMPLETE) walked.add(peer);
        comparing.forget(peer);
        site.agenda.soon(this::look);
    }
}
