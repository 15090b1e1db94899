package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.replica.placement.NodeReports;

import java.util.Collection;
import java.util.Optional;
import java.util.SortedSet;

/** What a node checks by itself before it coordinates a promotion or a recovery. */
record PromotionPreconditions(
        StandbyContext context, PromotionAcceptor acceptor, PromotionRequest request) {

    /** The agreed plan, if it has done what the request asks for. */
    Optional<PromotionPlan> completed() {
        return acceptor.state().plan().filter(this::fulfils);
    }

    private boolean fulfils(PromotionPlan plan) {
        if (!plan.includes(context.self) || !plan.site().equals(request.site())) return false;
        boolean isUnderWay = plan.epoch() > context.first().state().epoch();
        if (request.lost().isEmpty())
            return isUnderWay
                    || context.votersOutside(request.site()).stream()
                            .allMatch(plan.members()::isRemoved);
        SortedSet<NodeId> lost = request.lost().get();
        return (isUnderWay || !lost.isEmpty()) && lost.stream().allMatch(plan.members()::isRemoved);
    }

    Optional<String> whyNot() {
        return request.lost().isPresent()
                ? whyNoRecovery(request.lost().get())
                : whyNoPromotion(request.site());
    }

    private boolean isActive() {
        return acceptor.mode() == StandbyMessage.Mode.ACTIVE;
    }

    private Optional<String> whyNoPromotion(String name) {
        SortedSet<NodeId> members = context.sites().members(name);
        if (members.isEmpty()) return context.whyNoSite(name);
        if (!members.contains(context.self)) {
            String others = NodeId.join(members);
            return Optional.of(context.self + " is not in site " + name + ": ask one of " + others);
        }
        if (isActive() && context.votersOutside(name).isEmpty())
            return Optional.of("site " + name + " is the primary site already");
        return Optional.empty();
    }

    private boolean isInAnotherSite(NodeId node) {
        return context.siteOf(node).filter(site -> !site.equals(request.site())).isPresent();
    }

    /** Without placement, the nodes send no reports. */
    private boolean answers(NodeId node) {
        return context.host.directory().usesPlacement()
                ? context.host.reports().isUp(node)
                : node.equals(context.self) || context.host.connected().contains(node);
    }

    /** A leader counts only with a majority: it lasts an election timeout after it has lost one. */
    private boolean allGroupsAreLedWithout(SortedSet<NodeId> lost) {
        NodeReports reports = context.host.reports();
        return context.allGroups(group ->
                group.engine().leader().isPresent() && keepsMajority(group.voters().toList(), lost))
                && context.allPlaced((group, set) ->
                        reports.leader(group, set).isPresent()
                                && keepsMajority(reports.voters(group, set), lost));
    }

    private static boolean keepsMajority(Collection<NodeId> voters, SortedSet<NodeId> lost) {
        return 2 * voters.stream().filter(lost::contains).count() < Math.max(1, voters.size());
    }

    private Optional<String> whyNoRecovery(SortedSet<NodeId> lost) {
        // Below this version a recovery drops uncommitted entries, which a sole survivor keeps.
        if (!context.host.directory().usesPlacement()
                && context.first().state().clusterVersion() < ClusterVersion.WITH_SAFE_RECOVERY)
            return Optional.of("the cluster has no placed groups: use 'kvd --sole-survivor'");
        boolean isPromoted = acceptor.state().epoch() > context.first().state().epoch();
        // A standby site that lacks its own majority can go on only by a recovery.
        boolean isOnlyWay =
                lost.containsAll(context.first().voters().toList())
                        && !context.sites()
                                .isMajority(request.site(), node -> !lost.contains(node));
        if (!isPromoted && !isOnlyWay && context.first().voters().allMatch(this::isInAnotherSite))
            return Optional.of(
                    context.self
                            + " is in a standby site: ask a member of the primary site, or run"
                            + " 'kvctl standby promote "
                            + request.site()
                            + "'");
        for (NodeId node : lost) {
            if (context.memberships()
                    .noneMatch(its -> its.find(node).isPresent() || its.isRemoved(node)))
                return Optional.of(node + " is not a member");
            if (answers(node))
                return Optional.of(node + " still answers: stop it, or do not name it as lost");
        }
        if (isActive() && allGroupsAreLedWithout(lost))
            return Optional.of("every group has a leader: use 'kvctl member remove'");
        // Without lost members, only an earlier promotion can have left a group without a leader.
        if (lost.isEmpty() && isActive() && acceptor.state().plan().isEmpty())
            return Optional.of("name the members that are lost, even if they were removed already");
        return Optional.empty();
    }
}
