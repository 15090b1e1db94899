package io.quorate.api.console;

import io.quorate.json.JsonText;
import io.quorate.v1.Group;
import io.quorate.v1.GroupReplicaFacts;
import io.quorate.v1.LoadSample;
import io.quorate.v1.MeasureResponse;
import io.quorate.v1.OperationCounts;
import io.quorate.v1.RingReplicaFacts;
import io.quorate.v1.Role;

/** A member's report on its disk, its recent load and its replicas. */
public record MemberMeasurements(MeasureResponse report) {

    public String id() {
        return report.getMember();
    }

    /** Adds the member's fields to the open JSON object. */
    public void write(JsonText json) {
        if (report.hasDiskFreeBytes())
            json.field("diskUsedBytes", report.getDiskUsedBytes())
                    .field("diskFreeBytes", report.getDiskFreeBytes());
        json.field("canWrite", !report.getCannotWrite()).list("problems");
        report.getProblemsList().forEach(json::element);
        json.endList().list("samples");
        report.getSamplesList().forEach(sample -> write(sample, json));
        json.endList().list("replicas");
        report.getGroupsList().forEach(replica -> write(replica, json));
        report.getRingsList().forEach(replica -> write(replica, json));
        json.endList();
    }

    private static void write(LoadSample sample, JsonText json) {
        json.object().field("ageMillis", sample.getAgeMs()).field("millis", sample.getLengthMs());
        write(sample.getReads(), json.object("reads"));
        write(sample.getWrites(), json.object("writes"));
        write(sample.getSyncs(), json.object("syncs"));
        json.end();
    }

    private static void write(OperationCounts operations, JsonText json) {
        json.field("count", operations.getCount()).list("buckets");
        operations.getBucketsList().forEach(json::element);
        json.endList().end();
    }

    private static void write(GroupReplicaFacts replica, JsonText json) {
        Group group = replica.getGroup();
        json.object()
                .field("group", group.getNumber())
                .field("state", state(replica))
                .field("leads", group.getRole() == Role.LEADER)
                .field("term", group.getTerm())
                .field("revision", group.getRevision())
                .field("applied", group.getAppliedIndex())
                .field("storeBytes", group.getStoreBytes())
                .end();
    }

    /** A label for the replica's worst problem, or for its role if it has no problem. */
    private static String state(GroupReplicaFacts replica) {
        Role role = replica.getGroup().getRole();
        if (replica.getDivided()) return "diverged";
        if (replica.getCorrupt() || replica.getUnopened()) return "corrupt";
        if (role == Role.MENDING) return "repairing";
        if (role == Role.OUTSIDER) return "joining";
        if (replica.getGroup().getLeader().isEmpty()) return "no leader";
        return replica.getBehind() ? "catching up" : MemberStatus.word(role.name());
    }

    private static void write(RingReplicaFacts replica, JsonText json) {
        json.object()
                .field("group", replica.getGroup())
                .field("state", state(replica))
                .field("keys", replica.getKeys())
                .field("bytes", replica.getBytes())
                .field("writes", replica.getWrites())
                .end();
    }

    private static String state(RingReplicaFacts replica) {
        if (replica.getServing()) return "serving";
        if (replica.getDamaged()) return "corrupt";
        return replica.getLeaving() ? "leaving" : "joining";
    }
}
