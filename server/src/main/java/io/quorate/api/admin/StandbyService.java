package io.quorate.api.admin;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.call.ApiError;
import io.quorate.call.GrpcErrors;
import io.quorate.core.NodeId;
import io.quorate.core.command.KeyspaceLoss;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.ChangeCallback;
import io.quorate.replica.api.Failure;
import io.quorate.replica.standby.PromotionRequest;
import io.quorate.replica.standby.StandbyDriver;
import io.quorate.replica.standby.StandbyMessage;
import io.quorate.replica.standby.StandbyStatus;
import io.quorate.transport.Responses;
import io.quorate.v1.GroupLag;
import io.quorate.v1.LossExtent;
import io.quorate.v1.PromoteSiteRequest;
import io.quorate.v1.PromoteSiteResponse;
import io.quorate.v1.RecordedLoss;
import io.quorate.v1.RecoverRequest;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.Site;
import io.quorate.v1.SiteMemberState;
import io.quorate.v1.StandbyGrpc;
import io.quorate.v1.StandbyStatusRequest;
import io.quorate.v1.StandbyStatusResponse;
import io.quorate.v1.SwitchoverRequest;
import io.quorate.v1.SwitchoverResponse;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * The gRPC service for standby sites. It describes the sites, and starts a switchover (a planned
 * change of the primary site) or a promotion (a failover to a standby site). Runs on the event
 * loop.
 */
record StandbyService(GroupContext context, StatusBuilder members, LocalGroups localGroups)
        implements StandbyGrpc.AsyncService {

    @Override
    public void status(
            StandbyStatusRequest request, StreamObserver<StandbyStatusResponse> responses) {
        StandbyStatus status = localGroups.standby().status();
        Responses.send(
                responses,
                StandbyStatusResponse.newBuilder()
                        .setHeader(header())
                        .addAllSites(status.sites().stream().map(this::toWire).toList())
                        .setStandbyTimeoutMs(TimeUnit.NANOSECONDS.toMillis(status.timeoutNanos()))
                        .setFence(status.fence().orElse(""))
                        .setSwitchingOver(status.isSwitching())
                        .setHaveLeaders(status.haveLeaders())
                        .addAllQuorumKeyspaces(status.rings())
                        .addAllMovingKeyspaces(status.moving())
                        .addAllLosses(request.getWithLosses() ? losses() : List.of())
                        .build());
    }

    private Site toWire(StandbyStatus.Site site) {
        var wire = Site.newBuilder().setName(site.name()).setPrimary(site.isPrimary());
        for (StandbyStatus.Node node : site.members()) {
            Optional<SiteMemberState> state = node.mode().map(StandbyService::state);
            wire.addMembersBuilder()
                    .setId(node.id().name())
                    .setClientAddress(members.clientAddress(node.id()))
                    .setState(state.orElse(SiteMemberState.SITE_MEMBER_STATE_DOWN));
        }
        site.lags().forEach(lag -> wire.addLags(lag(lag.group(), lag.millis())));
        return wire.build();
    }

    private static SiteMemberState state(StandbyMessage.Mode mode) {
        return switch (mode) {
            case ACTIVE -> SiteMemberState.SITE_MEMBER_STATE_UP;
            case FROZEN -> SiteMemberState.SITE_MEMBER_STATE_FROZEN;
            case FENCED -> SiteMemberState.SITE_MEMBER_STATE_FENCED;
        };
    }

    private GroupLag lag(GroupId group, Optional<Long> millis) {
        var lag = GroupLag.newBuilder().setGroup(group.value()).setKeyspace(keyspaceOf(group));
        millis.ifPresent(lag::setLagMs);
        return lag.build();
    }

    private String keyspaceOf(GroupId group) {
        return StandbyStatus.keyspaceOf(localGroups.directory(), group);
    }

    @Override
    public void switchover(
            SwitchoverRequest request, StreamObserver<SwitchoverResponse> responses) {
        ChangeCallback callback =
                context.responding(
                        responses,
                        (header, _) -> SwitchoverResponse.newBuilder().setHeader(header).build());
        String site = site(request.getSite());
        localGroups
                .standby()
                .switchOver(site, why -> Responses.fail(responses, refusal(why)), callback);
    }

    @Override
    public void promote(PromoteSiteRequest request, StreamObserver<PromoteSiteResponse> responses) {
        localGroups
                .standby()
                .promote(
                        new PromotionRequest(
                                site(request.getSite()),
                                Optional.empty(),
                                request.getAllowTorn(),
                                request.getForce(),
                                request.getDryRun(),
                                responding(responses)));
    }

    @Override
    public void recover(RecoverRequest request, StreamObserver<PromoteSiteResponse> responses) {
        var lost = new TreeSet<NodeId>();
        request.getLostList().forEach(name -> lost.add(ClusterService.id(name)));
        StandbyDriver standby = localGroups.standby();
        standby.promote(
                new PromotionRequest(
                        standby.siteName(),
                        Optional.of(lost),
                        request.getAllowTorn(),
                        request.getForce(),
                        request.getDryRun(),
                        responding(responses)));
    }

    private PromotionRequest.Callback responding(StreamObserver<PromoteSiteResponse> responses) {
        return new PromotionRequest.Callback() {
            @Override
            public void done(PromotionRequest.Result result) {
                Responses.send(responses, toWire(result));
            }

            @Override
            public void failed(String why, boolean hasFrozen) {
                Responses.fail(responses, hasFrozen ? stillFrozen(why) : refusal(why));
            }
        };
    }

    private StatusRuntimeException stillFrozen(String why) {
        String frozen = why + "; members stay frozen until a promotion is complete";
        return context.failures().of(new Failure.OutcomeUnknown(frozen));
    }

    private PromoteSiteResponse toWire(PromotionRequest.Result result) {
        Set<NodeId> voters = result.plan().members().ids();
        var response =
                PromoteSiteResponse.newBuilder()
                        .setHeader(header())
                        .setEpoch(result.plan().epoch());
        voters.forEach(voter -> response.addVoters(voter.name()));
        result.lagMillis().forEach((group, millis) -> response.addLags(lag(group, millis)));
        result.lastRevisions()
                .forEach((id, last) -> response.putLastRevisions(keyspaceOf(id), last));
        response.addAllTornKeyspaces(result.torn());
        for (KeyspaceLoss loss : result.losses()) {
            switch (loss.extent()) {
                case NONE, LAG -> {}
                case MINORITY -> response.addMinorityKeyspaces(loss.keyspace());
                case LOST -> response.addLostKeyspaces(loss.keyspace());
                case EMPTIED -> response.addEmptiedKeyspaces(loss.keyspace());
            }
        }
        for (PromotionRequest.Surplus surplus : result.surpluses())
            response.addSurplusesBuilder()
                    .setKeyspace(surplus.keyspace())
                    .setMember(surplus.member().name())
                    .setSite(surplus.site())
                    .setChanges(surplus.changes());
        result.silent().forEach(member -> response.addSilentMembers(member.name()));
        return response.build();
    }

    private List<RecordedLoss> losses() {
        List<RecordedLoss> all = new ArrayList<>();
        localGroups
                .standby()
                .losses()
                .forEach((epoch, losses) -> losses.forEach(loss -> all.add(toWire(epoch, loss))));
        return all;
    }

    private static RecordedLoss toWire(long epoch, KeyspaceLoss loss) {
        var wire =
                RecordedLoss.newBuilder()
                        .setEpoch(epoch)
                        .setKeyspace(loss.keyspace())
                        .setTorn(loss.isTorn())
                        .setDiscardedChanges(loss.discardedChanges())
                        .setExtent(
                                switch (loss.extent()) {
                                    case NONE -> LossExtent.LOSS_EXTENT_NONE;
                                    case LAG -> LossExtent.LOSS_EXTENT_LAG;
                                    case MINORITY -> LossExtent.LOSS_EXTENT_MINORITY;
                                    case LOST -> LossExtent.LOSS_EXTENT_LOST;
                                    case EMPTIED -> LossExtent.LOSS_EXTENT_EMPTIED;
                                });
        loss.lastRevision().ifPresent(wire::setLastRevision);
        return wire.build();
    }

    private static String site(String name) {
        if (NodeId.isValid(name)) return name;
        throw GrpcErrors.invalid(
                "a site's name has 1 to 64 characters: letters, digits, '.', '_' and '-'");
    }

    private static StatusRuntimeException refusal(String why) {
        return ApiError.UNFIT_CHANGE.notDone(why);
    }

    private ResponseHeader header() {
        return members.group().header(context.headers());
    }
}
