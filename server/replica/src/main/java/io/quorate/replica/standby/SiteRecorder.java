package io.quorate.replica.standby;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Member;
import io.quorate.core.placement.Sites;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.WriteCallback;

import java.util.SortedMap;
import java.util.TreeMap;

/** On group 1's leader, writes each member's site and the standby timeout to the group's log. */
final class SiteRecorder {

    private final StandbyContext context;
    private final SiteMonitor monitor;
    private boolean isProposing;

    SiteRecorder(StandbyContext context, SiteMonitor monitor) {
        this.context = context;
        this.monitor = monitor;
    }

    /**
     * Whether the cluster uses sites. It does if the log already assigns members to sites, or if a
     * member is configured with a site and the cluster version supports sites.
     */
    boolean areSitesUsed() {
        if (!context.sites().equals(Sites.NONE)) return true;
        if (context.first().state().clusterVersion() < ClusterVersion.WITH_SITES) return false;
        for (Member member : context.members().members()) {
            if (!context.siteOf(member.id()).orElse(Sites.DEFAULT).equals(Sites.DEFAULT))
                return true;
        }
        return false;
    }

    /** Proposes the next change of the site assignments, if this node leads and one is due. */
    void tick() {
        StandbyContext.Group first = context.first();
        // Wait until this leader has applied an entry of its own term. Until then its state may
        // still list removed members.
        if (isProposing
                || !first.engine().leads()
                || first.state().applied().term() != first.engine().round()) return;
        SortedMap<NodeId, String> wanted = new TreeMap<>();
        for (NodeId member : first.state().members().orElse(context.members()).ids())
            context.siteOf(member).ifPresent(site -> wanted.put(member, site));
        Sites now = first.state().directory().sites();
        long timeoutNanos = context.config.timeoutNanos().orElse(now.timeoutNanos());

        now.next(wanted, timeoutNanos, node -> monitor.hasStored(node, now.version()))
                .ifPresent(this::propose);
    }

    private void propose(Sites next) {
        isProposing = true;
        Bytes command = CommandCodec.encode(new Command.SetSites(next));
        WriteCallback onDone = WriteCallback.always(() -> isProposing = false);
        context.host.post(GroupId.FIRST, new ReplicaInput.Write(command, onDone));
    }
}
