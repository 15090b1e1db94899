package io.quorate.api.admin;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.protobuf.ByteString;

import io.grpc.stub.StreamObserver;
import io.quorate.api.ring.ServedRing;
import io.quorate.call.RecentLoad;
import io.quorate.core.causal.Ring;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.command.Keyspace;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.planner.DiskUsage;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.table.LineageTable;
import io.quorate.core.state.txn.PartState;
import io.quorate.replica.api.ReplicaHealth;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.replica.standby.StandbyDriver;
import io.quorate.transport.Responses;
import io.quorate.v1.DescribeMemberRequest;
import io.quorate.v1.DiagnosticsGrpc;
import io.quorate.v1.DirectoryFacts;
import io.quorate.v1.GroupReplicaFacts;
import io.quorate.v1.LoadSample;
import io.quorate.v1.LocationFacts;
import io.quorate.v1.MeasureRequest;
import io.quorate.v1.MeasureResponse;
import io.quorate.v1.MemberFacts;
import io.quorate.v1.OperationCounts;
import io.quorate.v1.RingReplicaFacts;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Describes this node for {@code kvctl doctor} and the console. The service reads only memory, and
 * skips the checks by which a replica can refuse calls. So it answers even if the disk hangs or a
 * replica's data is corrupt. Runs on the event loop.
 */
record DiagnosticsService(StatusBuilder status, GroupsService groups, LocalGroups local)
        implements DiagnosticsGrpc.AsyncService {

    @Override
    public void describe(DescribeMemberRequest request, StreamObserver<MemberFacts> responses) {
        ServedGroup first = status.group();
        Directory directory = local.directory();
        MemberFacts.Builder facts =
                ofNode().setStatus(
                                status.of(
                                        first.mailbox().status(), first.state(), first.position()))
                        .setDirectory(describe(directory, first.state()));
        Directory afterMoves = local.standby().directoryAfterProposedMoveEnds();
        for (ServedGroup group : local.groups().get()) {
            if (!directory.hasEnded(group.id())
                    && (facts.getRemoved() || !hasMovedAway(group, afterMoves)))
                facts.addGroups(describe(group, first.engineView().members()));
        }
        local.rings().get().forEach(ring -> describe(ring).ifPresent(facts::addRings));
        if (first.engineView().leads() && directory.usesPlacement())
            facts.setPlacement(PlacementService.describe(local.placement().status(), _ -> true));
        if (first.engineView().leader().isEmpty())
            facts.addAllProposedMembers(GroupsService.names(local.standby().proposedMembers()));
        local.txns().open().forEach(txn -> facts.addTransactions(TransactionsService.toWire(txn)));
        for (var history : first.state().lineage().committed()) {
            if (history.origin() == LineageTable.Origin.RESTORE && facts.getHistoriesCount() > 0)
                facts.putRestoredRevisions(
                        facts.getHistoriesList().getLast(), history.baseRevision());
            facts.addHistories(history.id());
        }
        Responses.send(responses, facts.build());
    }

    @Override
    public void measure(MeasureRequest request, StreamObserver<MeasureResponse> responses) {
        NodeCondition node = local.condition().get();
        var report =
                MeasureResponse.newBuilder()
                        .setMember(status.links().self().node().name())
                        .setCannotWrite(!local.scheduler().canWrite())
                        .addAllProblems(node.problems());
        if (!node.disk().equals(DiskUsage.UNKNOWN))
            report.setDiskUsedBytes(node.disk().usedBytes())
                    .setDiskFreeBytes(node.disk().freeBytes());
        node.load()
                .newest(Integer.toUnsignedLong(request.getSamplesMax()))
                .forEach(sample -> report.addSamples(describe(sample)));
        Directory directory = local.directory();
        for (ServedGroup group : local.groups().get()) {
            if (!directory.hasEnded(group.id()) && !hasMovedAway(group, directory))
                report.addGroups(describe(group, status.group().engineView().members()));
        }
        local.rings().get().forEach(ring -> describe(ring).ifPresent(report::addRings));
        Responses.send(responses, report.build());
    }

    /**
     * Whether this node's replica of a group has been moved to another node. Disaster recovery must
     * not rely on the old replica that remains here, because this node deletes it as soon as the
     * group commits the last step of the move.
     */
    private static boolean hasMovedAway(ServedGroup group, Directory directory) {
        return directory
                .find(group.id())
                .filter(location ->
                        !location.isLost() && location.replicaOn(group.self().node()).isEmpty())
                .isPresent();
    }

    private MemberFacts.Builder ofNode() {
        NodeCondition node = local.condition().get();
        StandbyDriver standby = local.standby();
        var facts =
                MemberFacts.newBuilder()
                        .setSite(standby.siteName())
                        .setFence(standby.fence().orElse(""))
                        .setFrozen(standby.isFrozen())
                        .setRemoved(standby.isLeftBehind() || status.links().isRemoved())
                        .setUnconfirmed(!(node.dataDir() instanceof DataDirStatus.Confirmed))
                        .addAllWipedMembers(GroupsService.names(status.links().directory().wiped()))
                        .setDiskFull(!local.scheduler().hasSpace())
                        .setDiskHangs(local.scheduler().isDiskStalled())
                        .setKeepsAllHistory(node.keepsAllHistory())
                        .setNeverScrubs(node.neverScrubs())
                        .setRefusesCertificates(node.refusesCertificates());
        if (node.dataDir() instanceof DataDirStatus.Blocked blocked)
            facts.setBlockedBy(blocked.by().name());
        node.withoutDescriptors().forEach(group -> facts.addUnopenedGroups(group.value()));
        node.certificateExpiry()
                .map(expiry -> Duration.between(Instant.now(), expiry).toSeconds())
                .ifPresent(facts::setCertificateSecondsLeft);
        return facts;
    }

    private GroupReplicaFacts describe(ServedGroup group, Members cluster) {
        EngineStatus engine = group.mailbox().status().engine();
        KeyValueMachine state = group.state();
        ServedGroup.Condition condition = group.condition().get();
        return GroupReplicaFacts.newBuilder()
                .setGroup(groups.describe(group, cluster))
                .setFirstIndex(group.journal().get().firstIndex())
                .setLastTerm(engine.lastTerm())
                .setLastIndex(engine.lastIndex())
                .setDigest(ByteString.copyFrom(state.digest().encode().toArray()))
                .setEpoch(engine.members().epoch())
                .setCorrupt(condition.isCorrupt())
                .setStaysQuarantined(
                        state.isJustCompared()
                                && state.digestVerdict() instanceof DigestVerdict.Corrupt verdict
                                && verdict.nodes().contains(group.self()))
                .setUnopened(condition.isDormant())
                .setBehind(
                        condition.health() == ReplicaHealth.BEHIND
                                || condition.health() == ReplicaHealth.STORE_STALLED)
                .setDivided(state.digestVerdict() instanceof DigestVerdict.Diverged)
                .setChosenMember(state.chosenState().map(id -> id.node().name()).orElse(""))
                .addAllTransactionPartners(partners(state))
                .setLoading(state.loading().isPresent())
                .build();
    }

    private static List<Integer> partners(KeyValueMachine state) {
        var partners = new TreeSet<>(state.txns().checksums().keySet());
        for (PartState part : state.txns().parts().values()) {
            if (part instanceof PartState.Prepared prepared) partners.addAll(prepared.writers());
        }
        return partners.stream().map(GroupId::value).toList();
    }

    private static Optional<RingReplicaFacts> describe(ServedRing ring) {
        RingStatus replica = ring.status().get();
        if (replica.condition() == ReplicaCondition.OUTSIDE) return Optional.empty();
        return Optional.of(
                RingReplicaFacts.newBuilder()
                        .setGroup(ring.id().value())
                        .setServing(replica.condition() == ReplicaCondition.SERVING)
                        .setLeaving(replica.condition() == ReplicaCondition.LEAVING)
                        .setAwaitsRecovery(replica.awaitsRecovery())
                        .setKeys(replica.keys())
                        .setBytes(replica.bytes())
                        .setDamaged(replica.condition() == ReplicaCondition.DAMAGED)
                        .setWrites(replica.writes())
                        .build());
    }

    private static LoadSample describe(RecentLoad.Sample sample) {
        return LoadSample.newBuilder()
                .setAgeMs(NANOSECONDS.toMillis(System.nanoTime() - sample.endNanos()))
                .setLengthMs(NANOSECONDS.toMillis(sample.endNanos() - sample.startNanos()))
                .setReads(describe(sample.load().reads()))
                .setWrites(describe(sample.load().writes()))
                .setSyncs(describe(sample.load().syncs()))
                .build();
    }

    private static OperationCounts describe(RecentLoad.Operations operations) {
        return OperationCounts.newBuilder()
                .setCount(operations.count())
                .addAllBuckets(operations.buckets())
                .build();
    }

    private static DirectoryFacts describe(Directory directory, KeyValueMachine first) {
        var facts =
                DirectoryFacts.newBuilder()
                        .setVersion(directory.version())
                        .setUsesPlacement(directory.usesPlacement());
        var names = new TreeSet<String>();
        first.keyspaces().all().stream().map(Keyspace::name).forEach(names::add);
        first.directory().locations().forEach(location -> names.remove(location.keyspace().name()));
        for (KeyspaceLocation location : directory.locations()) {
            names.remove(location.keyspace().name());
            facts.addLocations(describe(location));
        }
        directory.sites().byNode().forEach((node, site) -> facts.putSites(node.name(), site));
        return facts.addAllFirstKeyspaces(names).build();
    }

    private static LocationFacts describe(KeyspaceLocation location) {
        var facts =
                LocationFacts.newBuilder()
                        .setGroup(location.group().value())
                        .setKeyspace(location.keyspace().name())
                        .setPartition(location.partition().isPresent())
                        .setDeleting(location.isDeleting())
                        .setLost(location.isLost());
        location.placed()
                .ifPresent(set ->
                        facts.setCopies(set.copies())
                                .addAllReplicas(GroupsService.names(set.replicas()))
                                .addAllLearners(GroupsService.names(set.learners())));
        if (location.ring().isPresent()) {
            Ring ring = location.ring().get();
            facts.setCopies(ring.goal().settings().copies())
                    .addAllReplicas(GroupsService.names(ring.replicas()))
                    .getRingBuilder()
                    .setR(ring.settings().r())
                    .setW(ring.settings().w())
                    .addAllLeaving(GroupsService.names(ring.at(Ring.Stage.LEAVING)))
                    .setChanging(ring.isChanging());
        }
        return facts.build();
    }
}
