package io.quorate.client;

import io.quorate.v1.LineageResponse;

import java.util.List;

/**
 * The cluster's history, and those from which it descends. A restore, a promotion, a recovery and
 * the loss of a group each begin a history. So does a cluster that was wiped, although its cluster
 * id stays the same.
 *
 * @param histories oldest first, so the last is the current one; empty before cluster version 10
 */
public record Lineage(Header header, List<History> histories) implements CallResult {

    /** How a history began. */
    public enum Origin {
        NEW_CLUSTER,
        /** The cluster ran before with a release that gave histories no ids. */
        UPGRADE,
        RESTORE,
        /** A promotion, a recovery from a lost majority, or the loss of a group or of replicas. */
        FAILOVER
    }

    /**
     * @param id a random number; 0 until the history's first leader has chosen it
     * @param baseRevision the last revision of group 1 that it took over from the history before
     */
    public record History(long id, Origin origin, long baseRevision) {}

    static Lineage of(LineageResponse response) {
        return new Lineage(
                Wire.header(response.getHeader()),
                response.getHistoriesList().stream().map(Lineage::history).toList());
    }

    private static History history(LineageResponse.History its) {
        Origin origin =
                switch (its.getOrigin()) {
                    case ORIGIN_UPGRADE -> Origin.UPGRADE;
                    case ORIGIN_RESTORE -> Origin.RESTORE;
                    case ORIGIN_FAILOVER -> Origin.FAILOVER;
                    case ORIGIN_NEW_CLUSTER, ORIGIN_UNSPECIFIED, UNRECOGNIZED -> Origin.NEW_CLUSTER;
                };
        return new History(its.getId(), origin, its.getBaseRevision());
    }
}
