package io.quorate.call.memory;

import io.quorate.core.engine.GroupId;

import java.util.HashMap;
import java.util.Map;

/**
 * What each group's calls may use of this node, however busy the others are. Owned by the event
 * loop.
 */
public final class GroupShares {

    /** The table of shares is cleared above this size, to drop deleted groups. */
    private static final int SHARES_MAX = 4_096;

    private final RequestBudget requests;
    private final Map<GroupId, RequestBudget> shares = new HashMap<>();

    GroupShares(RequestBudget requests) {
        this.requests = requests;
    }

    RequestBudget requests(GroupId group) {
        if (shares.size() > SHARES_MAX) shares.clear();
        return shares.computeIfAbsent(group, _ -> requests.newShare());
    }
}
