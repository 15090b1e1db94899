package io.quorate.api.inspect;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.replica.node.DataDirStatus;
import io.quorate.v1.DirectoryContent;
import io.quorate.v1.DirectoryReport;
import io.quorate.v1.InspectedGroup;
import io.quorate.v1.StartObstacle;
import io.quorate.v1.StartObstacleKind;
import io.quorate.wire.DirectoryReportText;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Collects the findings of a data directory inspection into a {@link DirectoryReport}, whose proto
 * file documents each field. A field that is never set means "unknown". Not thread-safe.
 */
public final class Inspection {

    private final DirectoryReport.Builder report = DirectoryReport.newBuilder();

    public Inspection(String version, Instant now, Path directory) {
        report.setVersion(version)
                .setInspectedAtMillis(now.toEpochMilli())
                .setPath(directory.toAbsolutePath().normalize().toString())
                .setContent(DirectoryContent.DIRECTORY_CONTENT_UNKNOWN);
    }

    public void markMissing() {
        report.setContent(DirectoryContent.DIRECTORY_CONTENT_MISSING);
    }

    public void markEmpty() {
        report.setContent(DirectoryContent.DIRECTORY_CONTENT_EMPTY);
    }

    public void markHoldsNode() {
        report.setContent(DirectoryContent.DIRECTORY_CONTENT_NODE);
    }

    public void identity(
            int format, long cluster, NodeId node, long incarnation, EngineKind engine) {
        report.setFormat(format)
                .setClusterId(cluster)
                .setNodeId(node.name())
                .setIncarnation(incarnation)
                .setEngine(engine.word());
    }

    public void clusterName(String name) {
        report.setClusterName(name);
    }

    public void configuredNode(NodeId node) {
        report.setConfiguredNodeId(node.name());
    }

    /**
     * Records a problem that keeps the node from starting, unless one of the same kind is already
     * recorded for the same file.
     */
    public void obstacle(ObstacleKind kind, String file, String message) {
        var onWire = StartObstacleKind.valueOf("START_OBSTACLE_KIND_" + kind.name());
        for (StartObstacle known : report.getObstaclesList()) {
            if (known.getKind() == onWire && known.getFile().equals(file)) return;
        }
        report.addObstaclesBuilder().setKind(onWire).setFile(file).setMessage(message);
    }

    public void markCanBeSoleSurvivor() {
        report.setCanBeSoleSurvivor(true);
    }

    public void removed(boolean isRemoved) {
        report.setRemoved(isRemoved);
    }

    public void fenced(boolean isFenced) {
        report.setFenced(isFenced);
    }

    public void status(DataDirStatus status) {
        report.setRefusedBy(status instanceof DataDirStatus.Refused(NodeId by) ? by.name() : "");
    }

    public void hasMetPeers(boolean hasMet) {
        report.setHasMetPeers(hasMet);
    }

    public void clusterVersion(int version) {
        report.setClusterVersion(version);
    }

    public void freeBytes(long bytes) {
        report.setFreeBytes(bytes);
    }

    public void journal(List<String> holes, List<String> repairs) {
        report.getJournalBuilder().addAllHoles(holes).addAllRepairs(repairs);
    }

    public void markListsAllReplicas() {
        report.setListsAllReplicas(true);
    }

    public Replica addGroup(GroupId group) {
        return new Replica(report.addGroupsBuilder().setGroup(group.value()));
    }

    public Replica addQuorumKeyspace(GroupId group) {
        return new Replica(report.addQuorumKeyspacesBuilder().setGroup(group.value()));
    }

    /** The facts about one replica. */
    public static final class Replica {

        private final InspectedGroup.Builder facts;

        private Replica(InspectedGroup.Builder facts) {
            this.facts = facts;
        }

        public void keyspaces(Collection<String> names) {
            facts.clearKeyspaces().addAllKeyspaces(names);
        }

        public void member(NodeId id, EngineKind engine) {
            facts.setReplicaId(id.name()).setEngine(engine.word());
        }

        public void storeDamage(Optional<String> damage) {
            facts.setStoreDamage(damage.orElse(""));
        }

        public void applied(long index) {
            facts.setAppliedIndex(index);
        }

        public void revision(long revision) {
            facts.setRevision(revision);
        }

        public void hasHole(boolean hasHole) {
            facts.setHasHole(hasHole);
        }

        public void log(LogId last, long commitIndex) {
            facts.setLastTerm(last.term()).setLastIndex(last.index()).setCommitIndex(commitIndex);
        }

        /**
         * Records the group's membership. An empty membership is left unset, which means "unknown".
         */
        public void members(Members members) {
            if (members.isEmpty()) return;
            var all = facts.getMembersBuilder();
            for (Member member : members.members())
                all.addMembersBuilder()
                        .setId(member.id().name())
                        .setPeerAddress(member.address())
                        .setLearner(!members.hasVote(member.id()));
            members.removed().forEach(id -> all.addRemovedIds(id.name()));
            all.setEpoch(members.epoch())
                    .setChanging(members.isChanging())
                    .setWriteQuorum(members.writeQuorum());
        }
    }

    public DirectoryReport report() {
        return report.setWouldStart(report.getObstaclesCount() == 0).build();
    }

    /** The report as text, in the format that {@code kvctl doctor --inspected FILE} reads. */
    public String text() {
        return DirectoryReportText.format(report());
    }

    /**
     * A human-readable summary: what is wrong, which data is at risk, and which command to run
     * next.
     */
    public String summary() {
        return InspectionSummary.of(report());
    }
}
