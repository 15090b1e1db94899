package io.quorate.boot.log;

import io.quorate.adapter.metrics.CountedEvent;
import io.quorate.adapter.metrics.DigestMetrics;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.boot.console.RecentEvents;
import io.quorate.boot.console.RecentEvents.Kind;
import io.quorate.core.NodeId;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaObserver;
import io.quorate.replica.digest.DigestEvent;
import io.quorate.replica.snapshot.SnapshotEvent;

import org.slf4j.LoggerFactory;

import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Reports each event of one replica: as a log line, in the metrics, and as a sentence in the web
 * console. Runs on the event loop.
 */
public final class NodeEvents implements ReplicaObserver {

    /** What follows from a damaged store, and the way out if nobody can repair it. */
    public static final String DAMAGE_ADVICE =
            "This replica serves nothing until another one has repaired it. If there is no other"
                    + " copy, restore a backup (--restore-from), or accept the loss with 'kvctl"
                    + " keyspace recover': see docs/operators/when-things-break.md";

    private final GroupId group;
    private final EngineKind engine;
    private final GroupLogger log;
    private final RecentEvents console;
    private final NodeMetrics metrics;
    private final DigestMetrics digests;
    private final Consumer<Boolean> leaderKnown;
    private boolean isStalled;

    /**
     * {@code leaderKnown} is called when group 1's leader changes. Its argument says whether this
     * node now knows a leader.
     */
    public NodeEvents(
            GroupId group,
            EngineKind engine,
            RecentEvents console,
            NodeMetrics metrics,
            DigestMetrics digests,
            Consumer<Boolean> leaderKnown) {
        this.group = group;
        this.engine = engine;
        this.console = console;
        this.log = new GroupLogger(LoggerFactory.getLogger(NodeEvents.class), group);
        this.metrics = metrics;
        this.digests = digests;
        this.leaderKnown = leaderKnown;
    }

    @Override
    public void event(Event event) {
        switch (event) {
            case Event.RoleChanged changed ->
                    log.info("role={} term={}", changed.role(), changed.round());
            case Event.LeaderChanged changed -> {
                String leads = " leads in " + round(changed.round());
                show(
                        Kind.ELECTION,
                        changed.leader()
                                .map(node -> node + leads)
                                .orElse("this node knows no leader"));
                String leader = changed.leader().map(NodeId::name).orElse("none");
                log.info("leader={} term={}", leader, changed.round());
                if (changed.leader().isPresent()) metrics.leaderChanged(group);
                if (group.isFirst()) leaderKnown.accept(changed.leader().isPresent());
            }
            case Event.CampaignBegan(long term, String why) -> {
                if (group.isFirst()) metrics.count(CountedEvent.CAMPAIGN_BEGAN);
                log.info("campaign term={} why={}", term, why);
                show(Kind.ELECTION, "this node stands for election in " + round(term) + ": " + why);
            }
            case Event.SteppedDown(long term, String why) -> {
                if (group.isFirst()) metrics.count(CountedEvent.STEPPED_DOWN);
                log.info("stepped down term={} why={}", term, why);
                show(Kind.ELECTION, "this node stepped down in " + round(term) + ": " + why);
            }
            case Event.MembersChanged(long index, Members members) -> {
                log.info("members index={} {}", index, format(members));
                if (group.isFirst()) metrics.peers().members(members.ids());
                show(Kind.MEMBERS, describe(members));
            }
            case Event.TransferBegan(long term, NodeId to) -> {
                log.info("transferring leadership term={} to={}", term, to);
                show(Kind.ELECTION, "this node hands over the leadership to " + to);
            }
            case Event.TransferFailed(long term, NodeId to) -> {
                log.warn("leadership transfer failed term={} to={}", term, to);
                show(
                        Kind.ELECTION,
                        "this node could not hand over the leadership to " + to + " in time");
            }
            case Event.Removed(NodeId by) when !group.isFirst() ->
                    log.info("{} reports that this node's replica was removed from the group", by);
            case Event.Removed(NodeId by) -> {
                log.error(
                        "{} reports that this node was removed from the cluster: stop it once"
                                + " 'kvctl member list' shows no change under way, and"
                                + " give a new node a new id",
                        by);
                show(Kind.ALARM, by + " reports that this node was removed from the cluster");
            }
            case Event.HoleFound found -> {
                metrics.count(CountedEvent.JOURNAL_HOLE_FOUND);
                log.error(
                        "mending: the journal has lost records after entry {}. The other members"
                                + " send the log again, and this node does not vote until it has"
                                + " caught up with a leader of term {} or later. Do not trust its"
                                + " disk",
                        found.last().index(),
                        found.round());
                show(Kind.ALARM, "the journal has lost records: the other members send them again");
            }
            case Event.Repaired repaired -> {
                metrics.count(CountedEvent.JOURNAL_REPAIRED);
                log.info(
                        "mended: the log is complete up to entry {}, and this node votes again",
                        repaired.last().index());
                show(Kind.MEMBERS, "the journal is complete again");
            }
            case Event.MalformedMessage malformed ->
                    log.warn("dropped from={} why={}", malformed.from(), malformed.why());
        }
    }

    /**
     * Adds an event to the web console. Only group 1 shows all its events. Other groups show only
     * alarms, or they would flood the console.
     */
    private void show(Kind kind, String text) {
        if (group.isFirst()) console.add(kind, text);
        else if (kind == Kind.ALARM) console.add(kind, "group " + group.value() + ": " + text);
    }

    private String round(long number) {
        return engine.roundWord() + " " + number;
    }

    private static String describe(Members members) {
        String names =
                members.members().stream()
                        .map(member -> member.id().name())
                        .collect(Collectors.joining(", "));
        return switch (members.phase()) {
            case SETTLED -> "the members are " + names;
            case CATCHING_UP -> "the members are changing; now they are " + names;
            case JOINT -> "old and new members decide together: " + names;
        };
    }

    private static String format(Members members) {
        return members.phase()
                + members.members().stream()
                        .map(NodeEvents::format)
                        .collect(Collectors.joining(", ", " [", "]"));
    }

    private static String format(Member member) {
        String text = member.id() + "=" + member.address() + " " + member.now();
        if (member.next() != member.now()) text += "->" + member.next();
        if (member.incarnation().isEmpty()) return text;
        return text + " %016x".formatted(member.incarnation().getAsLong());
    }

    @Override
    public void snapshot(SnapshotEvent event) {
        switch (event) {
            case SnapshotEvent.Taken taken -> {
                metrics.count(CountedEvent.SNAPSHOT_TAKEN);
                log.info(
                        "snapshot taken index={} bytes={} files={}",
                        taken.index(),
                        taken.bytes(),
                        taken.files());
                show(Kind.SNAPSHOT, "this node took a snapshot at entry " + taken.index());
            }
            case SnapshotEvent.NotTaken _ -> {
                log.error("cannot take a snapshot: is the disk full?");
                show(Kind.ALARM, "this node could not take a snapshot: see its log");
            }
            case SnapshotEvent.SendingBegan(NodeId to, long index, long bytes) -> {
                log.info("snapshot offered to={} index={} bytes={}", to, index, bytes);
                show(Kind.SNAPSHOT, "this node sends " + to + " a snapshot");
            }
            case SnapshotEvent.Sent(NodeId to, long index, long bytes, long nanos) -> {
                metrics.snapshotSent(bytes, nanos);
                log.info(
                        "snapshot sent to={} index={} bytes={} seconds={}",
                        to,
                        index,
                        bytes,
                        seconds(nanos));
                show(Kind.SNAPSHOT, to + " has the snapshot of entry " + index);
            }
            case SnapshotEvent.NotSent(NodeId to, String why) -> {
                metrics.count(CountedEvent.SNAPSHOT_NOT_SENT);
                log.warn("snapshot not sent to={} why={}", to, why);
                show(Kind.SNAPSHOT, to + " did not get a snapshot: " + why);
            }
            case SnapshotEvent.ReceivingBegan(NodeId from, long index, long bytes, long held) -> {
                log.info(
                        "snapshot comes from={} index={} bytes={} held={}",
                        from,
                        index,
                        bytes,
                        held);
                show(Kind.SNAPSHOT, from + " sends this node a snapshot");
            }
            case SnapshotEvent.CorruptFile(NodeId from, String file) -> {
                metrics.count(CountedEvent.SNAPSHOT_FILE_CORRUPT);
                log.warn("snapshot from={}: {} is damaged", from, file);
                show(Kind.SNAPSHOT, from + " sent a damaged file; this node asks for it again");
            }
            case SnapshotEvent.Installed(NodeId from, long index, long bytes, long nanos) -> {
                metrics.snapshotInstalled(bytes, nanos);
                log.info(
                        "snapshot installed from={} index={} bytes={} seconds={}",
                        from,
                        index,
                        bytes,
                        seconds(nanos));
                show(
                        Kind.SNAPSHOT,
                        "this node has installed a snapshot of entry " + index + " from " + from);
            }
            case SnapshotEvent.NotInstalled(NodeId from, String why) -> {
                metrics.count(CountedEvent.SNAPSHOT_NOT_INSTALLED);
                log.warn("snapshot not installed from={} why={}", from, why);
                show(
                        Kind.SNAPSHOT,
                        "this node did not install a snapshot from " + from + ": " + why);
            }
        }
    }

    @Override
    public void digest(DigestEvent event) {
        switch (event) {
            case DigestEvent.Compared(long index, DigestVerdict verdict) ->
                    compared(index, verdict);
            case DigestEvent.Quarantined(var majority) -> {
                digests.quarantined();
                log.error(
                        "this node's data is wrong. The node serves no reads until it has received"
                                + " the data of {}",
                        majority.isEmpty()
                                ? "a member of the majority, or has found its own sound"
                                : "one of " + majority);
                show(
                        Kind.ALARM,
                        "this node's data is wrong: it serves no reads until the data is"
                                + " replaced");
            }
            case DigestEvent.Damaged(String damage) -> {
                digests.quarantined();
                log.error("{}. {}", damage, DAMAGE_ADVICE);
                show(Kind.ALARM, damage);
            }
            case DigestEvent.Replaced _ -> {
                digests.replaced();
                log.info("this node has received sound data, and serves reads again");
                show(Kind.SNAPSHOT, "this node has sound data again");
            }
            case DigestEvent.Cleared _ -> {
                digests.cleared();
                log.info(
                        "this node has read all its data, found no damage, and serves reads again");
                show(Kind.SNAPSHOT, "this node has found its data sound");
            }
            case DigestEvent.Scrubbed scrub -> scrubbed(scrub);
        }
    }

    private void scrubbed(DigestEvent.Scrubbed scrub) {
        long bytes = scrub.bytes();
        switch (scrub.result()) {
            case INTACT -> digests.scrubbed(bytes);
            case CORRUPT -> {
                digests.foundCorruption(bytes);
                String damage = "the store is damaged: some rows differ from what this node wrote";
                log.error("{}: read bytes={}", damage, bytes);
                show(Kind.ALARM, damage);
            }
            case ABORTED -> {}
        }
        log.debug("scrub {} bytes={} seconds={}", scrub.result(), bytes, seconds(scrub.nanos()));
    }

    private void compared(long index, DigestVerdict verdict) {
        switch (verdict) {
            case DigestVerdict.Consistent _ -> digests.matched();
            case DigestVerdict.Corrupt(var nodes, var majority) -> {
                digests.mismatched();
                log.error(
                        "members have different data index={} unsound={} majority={}",
                        index,
                        nodes,
                        majority);
                show(Kind.ALARM, "these members have other data than the majority: " + nodes);
            }
            case DigestVerdict.Diverged _ -> {
                digests.diverged();
                log.error(
                        "members have different data index={} and no majority agrees: the cluster"
                                + " takes no writes. Run 'kvctl doctor', and see 'A division'"
                                + " in docs/operators/when-things-break.md",
                        index);
                show(
                        Kind.ALARM,
                        "the members have different data and no majority agrees: the cluster"
                                + " takes no writes");
            }
        }
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.3f", nanos / 1e9);
    }

    @Override
    public void applied(int entries, long appliedIndex) {
        metrics.count(CountedEvent.ENTRY_APPLIED, entries);
        if (isStalled) log.info("the store takes writes again: applied={}", appliedIndex);
        isStalled = false;
    }

    @Override
    public void storeStalled() {
        if (!isStalled) {
            metrics.count(CountedEvent.STORE_STALLED);
            log.warn("the store is busy: committed entries wait to be applied");
            show(Kind.ALARM, "the store is busy: committed entries wait to be applied");
        }
        isStalled = true;
    }

    @Override
    public void failed(Failure failure, int requests) {
        metrics.count(CountedEvent.PROPOSAL_FAILED, requests);
    }

    @Override
    public void readsFailed(Failure failure, int reads) {
        if (failure instanceof Failure.Behind) metrics.sessionWaitsFailed(reads);
        else metrics.count(CountedEvent.READ_FAILED, reads);
    }
}
