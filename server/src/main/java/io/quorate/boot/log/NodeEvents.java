package io.quorate.boot.log;

import io.quorate.adapter.metrics.CountedEvent;
import io.quorate.adapter.metrics.DigestMetrics;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.core.NodeId;
import io.quorate.core.command.DigestVerdict;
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

/** Logs and counts the events of a replica. */
public final class NodeEvents implements ReplicaObserver {

    private final GroupId group;
    private final GroupLogger log;

    private final NodeMetrics metrics;
    private final DigestMetrics digests;
    private final Consumer<Boolean> leaderKnown;
    private boolean isStalled;

    /**
     * @param leaderKnown called at each leader change of group 1, with whether a leader is known
     */
    public NodeEvents(
            GroupId group,
            NodeMetrics metrics,
            DigestMetrics digests,
            Consumer<Boolean> leaderKnown) {
        this.group = group;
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
                String leader = changed.leader().map(NodeId::name).orElse("none");
                log.info("leader={} term={}", leader, changed.round());
                if (changed.leader().isPresent()) metrics.leaderChanged(group);
                if (group.isFirst()) leaderKnown.accept(changed.leader().isPresent());
            }
            case Event.CampaignBegan began -> {
                if (group.isFirst()) metrics.count(CountedEvent.CAMPAIGN_BEGAN);
                log.info("campaign term={} why={}", began.round(), began.why());
            }
            case Event.SteppedDown down -> {
                if (group.isFirst()) metrics.count(CountedEvent.STEPPED_DOWN);
                log.info("stepped down term={} why={}", down.round(), down.why());
            }
            case Event.MembersChanged changed -> {
                log.info("members index={} {}", changed.index(), format(changed.members()));
                if (group.isFirst()) metrics.peers().members(changed.members().ids());
            }
            case Event.TransferBegan began ->
                    log.info("transferring leadership term={} to={}", began.round(), began.to());
            case Event.TransferFailed failed ->
                    log.warn(
                            "leadership transfer failed term={} to={}",
                            failed.round(),
                            failed.to());
            case Event.Removed removed ->
                    log.error(
                            "{} reports that this node was removed from the cluster: stop it once"
                                    + " 'kvctl member list' shows no change under way, and"
                                    + " give a new node a new id",
                            removed.by());
            case Event.HoleFound found -> {
                metrics.count(CountedEvent.JOURNAL_HOLE_FOUND);
                log.error(
                        "mending: the journal has lost records after entry {}. The other members"
                                + " send the log again, and this node does not vote until it has"
                                + " caught up with a leader of term {} or later. Do not trust its"
                                + " disk",
                        found.last().index(),
                        found.round());
            }
            case Event.Repaired repaired -> {
                metrics.count(CountedEvent.JOURNAL_REPAIRED);
                log.info(
                        "mended: the log is complete up to entry {}, and this node votes again",
                        repaired.last().index());
            }
            case Event.MalformedMessage malformed ->
                    log.warn("dropped from={} why={}", malformed.from(), malformed.why());
        }
    }

    private static String format(Members members) {
        return members.phase()
                + members.members().stream()
                        .map(NodeEvents::format)
                        .collect(Collectors.joining(", ", " [", "]"));
    }

    private static String format(Member member) {
        return member.id()
                + "="
                + member.address()
                + " "
                + member.now()
                + (member.next() == member.now() ? "" : "->" + member.next())
                + (member.incarnation().isEmpty()
                        ? ""
                        : " %016x".formatted(member.incarnation().getAsLong()));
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
            }
            case SnapshotEvent.NotTaken _ -> log.error("cannot take a snapshot: is the disk full?");
            case SnapshotEvent.SendingBegan began ->
                    log.info(
                            "snapshot offered to={} index={} bytes={}",
                            began.to(),
                            began.index(),
                            began.bytes());
            case SnapshotEvent.Sent sent -> {
                metrics.snapshotSent(sent.bytesSent(), sent.nanos());
                log.info(
                        "snapshot sent to={} index={} bytes={} seconds={}",
                        sent.to(),
                        sent.index(),
                        sent.bytesSent(),
                        seconds(sent.nanos()));
            }
            case SnapshotEvent.NotSent not -> {
                metrics.count(CountedEvent.SNAPSHOT_NOT_SENT);
                log.warn("snapshot not sent to={} why={}", not.to(), not.why());
            }
            case SnapshotEvent.ReceivingBegan began ->
                    log.info(
                            "snapshot comes from={} index={} bytes={} held={}",
                            began.from(),
                            began.index(),
                            began.bytes(),
                            began.bytesHeld());
            case SnapshotEvent.CorruptFile damaged -> {
                metrics.count(CountedEvent.SNAPSHOT_FILE_CORRUPT);
                log.warn("snapshot from={}: {} is damaged", damaged.from(), damaged.file());
            }
            case SnapshotEvent.Installed installed -> {
                metrics.snapshotInstalled(installed.bytes(), installed.nanos());
                log.info(
                        "snapshot installed from={} index={} bytes={} seconds={}",
                        installed.from(),
                        installed.index(),
                        installed.bytes(),
                        seconds(installed.nanos()));
            }
            case SnapshotEvent.NotInstalled not -> {
                metrics.count(CountedEvent.SNAPSHOT_NOT_INSTALLED);
                log.warn("snapshot not installed from={} why={}", not.from(), not.why());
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
            }
            case DigestEvent.Replaced _ -> {
                digests.replaced();
                log.info("this node has received sound data, and serves reads again");
            }
            case DigestEvent.Cleared _ -> {
                digests.cleared();
                log.info(
                        "this node has read all its data, found no damage, and serves reads again");
            }
            case DigestEvent.Scrubbed(long bytes, long nanos, var result) -> {
                switch (result) {
                    case INTACT -> digests.scrubbed(bytes);
                    case CORRUPT -> {
                        digests.foundCorruption(bytes);
                        log.error(
                                "the store is damaged: some rows differ from what this node wrote:"
                                        + " read bytes={}",
                                bytes);
                    }
                    case ABORTED -> {}
                }
                log.debug("scrub {} bytes={} seconds={}", result, bytes, seconds(nanos));
            }
        }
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
            }
            case DigestVerdict.Diverged _ -> {
                digests.diverged();
                log.error(
                        "members have different data index={} and no majority agrees: the cluster"
                                + " takes no writes. Run 'kvctl digest', and see 'End a division'"
                                + " in docs/operators/corruption.md",
                        index);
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
