package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The first step of anti-entropy: exchanges clock reports with each other holder, at every tick until the two agree. */
final class Comparing {

    /** The least time between two comparisons for waiting sessions. */
    private static final long HURRY_NANOS = 20_000_000;

    private final Site site;
    private final Agenda.Timer hurried;

    /** The last report of each member, under the current ring. */
    private final Map<NodeId, Report> reports = new TreeMap<>();

    /** All that each peer has reported since it last joined. */
    private final Map<NodeId, Dots> vouched = new TreeMap<>();

    /**
     * For how many ticks each member has owed a response. A pause of this process is one tick. Until
     * the ring is synced no reports are sent or accepted, so nobody owes one.
     */
    private final Map<NodeId, Integer> silence = new TreeMap<>();

    Comparing(Site site) {
        this.site = site;
        this.hurried = site.agenda.timer();
    }

    Optional<Report> of(NodeId member) {
        return Optional.ofNullable(reports.get(member));
    }

    /** Whether each of some members has given a report of which something holds. */
    boolean all(List<NodeId> members, Predicate<Report> holds) {
        return members.stream().allMatch(member -> of(member).filter(holds).isPresent());
    }

    int silentBeats(NodeId member) {
        return silence.getOrDefault(member, 0);
    }

    /** This member's report. */
    Report own(NodeId to) {
        Ledger shown = site.draft.shown();
        Clock clock = site.isSound() ? shown.clock() : Clock.NONE;
        boolean leavesIncomplete = site.is(Condition.LEAVING) && !shown.hasJoined(site.self);
        return new Report(
                leavesIncomplete ? Condition.JOINING : site.condition(),
                clock.seen(),
                clock.unlisted(),
                shown.totals().digest(),
                clock.strays().isEmpty() && shown.burden().hints() == 0,
                vouched.getOrDefault(to, Dots.NONE));
    }

    /** Asks the holders that differ, and these members in any case. */
    void beat(List<NodeId> witnesses) {
        if (site.is(Condition.OUTSIDE)) return;
        Set<NodeId> asked = new TreeSet<>(witnesses);
        for (NodeId peer : site.peers()) {
            if (!agrees(peer)) asked.add(peer);
        }
        for (NodeId member : asked) {
            if (site.hasForcedRing()) silence.merge(member, 1, Integer::sum);
            ask(member);
        }
    }

    private boolean agrees(NodeId peer) {
        Report own = own(peer);
        Report its = reports.get(peer);
        return its != null
                && its.isCalm()
                && own.isCalm()
                && its.seen().equals(own.seen())
                && its.digest() == own.digest();
    }

    /** Compares with all other holders before the next tick. */
    void hurry() {
        if (hurried.isSet() || site.is(Condition.OUTSIDE)) return;
        hurried.set(HURRY_NANOS, () -> site.peers().forEach(this::ask));
    }

    private void ask(NodeId member) {
        site.stir();
        if (site.hasForcedRing()) site.send(member, new Message.Compare(own(member)));
    }

    void heard(NodeId from, Report report) {
        if (!site.peers().contains(from) && !site.neighbours.members().contains(from)) return;
        reports.put(from, report);
        silence.remove(from);
        if (report.condition() != Condition.SERVING) joins(from);
        else vouched.merge(from, report.seen().base(), Comparing::further);
        site.stir();
    }

    private static Dots further(Dots earlier, Dots now) {
        return now.covers(earlier) ? now : earlier;
    }

    /** A peer merges all rows, so what it has reported before no longer binds it. */
    void joins(NodeId peer) {
        vouched.remove(peer);
    }

    /** Acts on nothing that a member has reported until it reports again. */
    void forget(NodeId member) {
        reports.remove(member);
        site.stir();
    }

    void ringChanged() {
        reports.clear();
        silence.clear();
        vouched.keySet().retainAll(site.peers());
        site.draft.onceKept(this::hurry);
    }

    List<RingStatus.Peer> status() {
        if (site.is(Condition.OUTSIDE)) return List.of();
        return site.peers().stream().map(this::status).toList();
    }

    private RingStatus.Peer status(NodeId peer) {
        Dots its = of(peer).map(Report::seen).orElse(vouched.getOrDefault(peer, Dots.NONE));
        long lacks = site.draft.shown().clock().listed().without(its).size();
        Dots offered = of(peer).map(it -> it.seen().without(it.unlisted())).orElse(Dots.NONE);
        boolean isAhead = !site.draft.shown().clock().seen().covers(offered);
        return new RingStatus.Peer(peer, of(peer).map(Report::condition), lacks, isAhead);
    }
}
