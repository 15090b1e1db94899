package io.quorate.api.console;

import io.quorate.json.JsonText;
import io.quorate.v1.Member;
import io.quorate.v1.StatusResponse;

import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** A member's description of its own state. */
public record MemberStatus(StatusResponse status) {

    /** One member of the cluster, as reported by a member's status. */
    public record Peer(String id, String clientAddress, String standing, boolean isConnected) {}

    public String id() {
        return status.getHeader().getNode();
    }

    public List<Peer> peers() {
        return status.getMembersList().stream().map(MemberStatus::peer).toList();
    }

    private static Peer peer(Member of) {
        String standing = word(of.getStanding().name().replace("STANDING_", ""));
        return new Peer(of.getId(), of.getClientAddress(), standing, of.getConnected());
    }

    /** Adds the member's fields to the open JSON object. */
    public void write(JsonText json) {
        for (Member member : status.getMembersList()) {
            if (member.getId().equals(id())) json.field("clockMillis", clockMillis(member));
        }
        json.field("role", word(status.getRole().name()))
                .field("leader", status.getLeader())
                .field("term", status.getHeader().getTerm())
                .field("revision", status.getHeader().getRevision())
                .field("commit", status.getCommitIndex())
                .field("applied", status.getAppliedIndex())
                .field("last", status.getLastIndex())
                .field("first", status.getFirstIndex())
                .field("journalBytes", status.getJournalBytes())
                .field("storeBytes", status.getStoreBytes())
                .field("syncMicros", status.getJournalSyncUs())
                .field("digest", HexFormat.of().formatHex(status.getDigest().toByteArray()))
                .field("phase", word(status.getPhase().name().replace("MEMBERSHIP_", "")))
                .field("writeQuorum", status.getWriteQuorum())
                .field("version", status.getVersion())
                .field("buildCommit", status.getBuildCommit())
                .list("problems");
        status.getProblemsList().forEach(json::element);
        json.endList();
    }

    /**
     * How far a member's clock is ahead of the median of all members' clocks, in milliseconds; NaN
     * if that is unknown.
     */
    private static double clockMillis(Member of) {
        return of.hasClock() ? of.getClock().getOffsetMicros() / 1e3 : Double.NaN;
    }

    static String word(String constant) {
        return constant.toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
