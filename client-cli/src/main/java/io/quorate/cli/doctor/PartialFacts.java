package io.quorate.cli.doctor;

import io.quorate.client.Groups;
import io.quorate.v1.DirectoryFacts;
import io.quorate.v1.DirectoryReport;
import io.quorate.v1.Group;
import io.quorate.v1.GroupReplicaFacts;
import io.quorate.v1.InspectedGroup;
import io.quorate.v1.InspectedMember;
import io.quorate.v1.InspectedMembers;
import io.quorate.v1.LocationFacts;
import io.quorate.v1.Member;
import io.quorate.v1.MemberFacts;
import io.quorate.v1.RingFacts;
import io.quorate.v1.Role;
import io.quorate.v1.Standing;
import io.quorate.v1.StatusResponse;

/**
 * Builds {@code MemberFacts} from less complete sources: an older release's status response, or a
 * {@code kvd --inspect} report.
 */
final class PartialFacts {

    private PartialFacts() {}

    /**
     * Builds facts from the status response of a member that runs an older release. The facts
     * describe only one of the member's replicas, that of the metadata group (group 1).
     */
    static MemberFacts ofStatus(StatusResponse status) {
        var facts = MemberFacts.newBuilder().setStatus(status);
        Group.Builder group =
                facts.addGroupsBuilder()
                        .setLastTerm(status.getLastTerm())
                        .setLastIndex(status.getLastIndex())
                        .getGroupBuilder()
                        .setNumber(Groups.FIRST)
                        .setRole(status.getRole())
                        .setLeader(status.getLeader())
                        .setTerm(status.getHeader().getTerm())
                        .setRevision(status.getHeader().getRevision())
                        .setAppliedIndex(status.getAppliedIndex())
                        .setWriteQuorum(status.getWriteQuorum());
        for (Member member : status.getMembersList()) {
            if (member.getStanding() == Standing.STANDING_VOTER) group.addVoters(member.getId());
        }
        return facts.build();
    }

    /**
     * The id of the node whose data directory a report describes; empty if the report does not say.
     */
    static String idOf(DirectoryReport report) {
        return report.hasNodeId() ? report.getNodeId() : report.getConfiguredNodeId();
    }

    /**
     * Builds facts for a stopped node from its {@code kvd --inspect} report. A replica whose last
     * log index is unknown counts as corrupt.
     */
    static MemberFacts ofDirectory(DirectoryReport report) {
        var facts = MemberFacts.newBuilder().setRemoved(report.getRemoved() || report.getFenced());
        facts.getStatusBuilder()
                .setEngine(report.getEngine())
                .setClusterVersion(report.getClusterVersion())
                .getHeaderBuilder()
                .setNode(idOf(report))
                .setClusterId(report.getClusterId());
        DirectoryFacts.Builder directory = facts.getDirectoryBuilder();
        for (InspectedGroup group : report.getGroupsList()) {
            facts.addGroups(replica(group));
            if (group.getGroup() == Groups.FIRST) {
                directory.addAllFirstKeyspaces(group.getKeyspacesList());
                addMembers(facts.getStatusBuilder(), group.getMembers());
            } else {
                directory.addLocations(location(group));
            }
        }
        for (InspectedGroup ring : report.getQuorumKeyspacesList()) {
            boolean isWhole =
                    ring.getStoreDamage().isEmpty() && report.getJournal().getHolesCount() == 0;
            facts.addRingsBuilder().setGroup(ring.getGroup()).setServing(isWhole);
            // The report does not give the keyspace's quorum sizes. Assume the worst case, that one
            // replica is enough to acknowledge a write (W=1), so that the doctor warns of every
            // possible loss of writes.
            directory.addLocations(
                    location(ring)
                            .addReplicas(idOf(report))
                            .setRing(RingFacts.newBuilder().setR(1).setW(1)));
        }
        return facts.build();
    }

    private static LocationFacts.Builder location(InspectedGroup group) {
        return LocationFacts.newBuilder()
                .setGroup(group.getGroup())
                .setKeyspace(String.join(", ", group.getKeyspacesList()));
    }

    private static GroupReplicaFacts replica(InspectedGroup group) {
        var replica =
                GroupReplicaFacts.newBuilder()
                        .setLastTerm(group.getLastTerm())
                        .setLastIndex(group.getLastIndex())
                        .setEpoch(group.getMembers().getEpoch())
                        .setCorrupt(!group.hasLastIndex() || !group.getStoreDamage().isEmpty());
        Group.Builder summary =
                replica.getGroupBuilder()
                        .setNumber(group.getGroup())
                        .setRole(group.getHasHole() ? Role.MENDING : Role.FOLLOWER)
                        .setRevision(group.getRevision())
                        .setAppliedIndex(group.getAppliedIndex())
                        .setWriteQuorum(group.getMembers().getWriteQuorum());
        for (InspectedMember member : group.getMembers().getMembersList()) {
            if (!member.getLearner()) summary.addVoters(member.getId().replaceFirst("#.*", ""));
        }
        return replica.build();
    }

    private static void addMembers(StatusResponse.Builder status, InspectedMembers members) {
        status.addAllRemovedIds(members.getRemovedIdsList());
        for (InspectedMember member : members.getMembersList()) {
            Standing standing =
                    member.getLearner() ? Standing.STANDING_LEARNER : Standing.STANDING_VOTER;
            status.addMembersBuilder()
                    .setId(member.getId())
                    .setPeerAddress(member.getPeerAddress())
                    .setStanding(standing)
                    .setNext(standing);
        }
    }
}
