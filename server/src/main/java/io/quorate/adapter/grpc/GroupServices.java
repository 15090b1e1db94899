package io.quorate.adapter.grpc;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.netty.channel.EventLoop;
import io.quorate.adapter.grpc.access.KeyspaceNames;
import io.quorate.adapter.grpc.access.ViewReads;
import io.quorate.adapter.grpc.access.Writes;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.GroupCalls;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.kv.KvService;
import io.quorate.adapter.grpc.kv.PastGets;
import io.quorate.adapter.grpc.kv.Pipelines;
import io.quorate.adapter.grpc.kv.RangeReads;
import io.quorate.adapter.grpc.lock.ElectionsService;
import io.quorate.adapter.grpc.lock.Locking;
import io.quorate.adapter.grpc.lock.LocksService;
import io.quorate.adapter.grpc.memory.AnswerRoom;
import io.quorate.adapter.grpc.peer.GrpcPeers;
import io.quorate.adapter.grpc.relay.HandingOn;
import io.quorate.adapter.grpc.relay.LeaderLine;
import io.quorate.adapter.grpc.watch.WatchService;
import io.quorate.adapter.grpc.watch.WireEvents;
import io.quorate.core.directory.Directory;
import io.quorate.replica.Arrivals;

import java.util.List;
import java.util.function.Supplier;

/** All services of one consensus group. */
final class GroupServices implements GroupCalls {

    private final Pipelines pipelines;
    private final MaintenanceService maintenance;
    private final Homes homes;
    private final LeasesService leases;
    private final HandingOn handingOn;
    private final List<BindableService> services;

    GroupServices(Serving node, LeaderLine line, WireEvents events, ServedGroup group) {
        EventLoop loop = node.loop();
        GrpcPeers links = node.links();
        Arrivals arrivals = group.arrivals();
        AnswerRoom answers = node.memory().answers();
        var failures = new Failures(links.directory(), group.id());
        var headers = new Headers(links.self(), group.id(), node.holdings()::directory);
        Supplier<Directory> routes =
                group.id().isFirst() ? node.holdings()::directory : () -> Directory.EMPTY;
        var names =
                new KeyspaceNames(
                        arrivals::post,
                        failures,
                        name -> group.keyspace(name, routes.get()),
                        routes);
        var reads =
                new ViewReads(
                        names, headers, failures, node.pool(), answers, node.memory().reads());
        var past = new PastGets(reads);
        var ranges = new RangeReads(reads);
        var writes = new Writes(arrivals, failures, node.calls());
        var locking =
                new Locking(
                        arrivals,
                        writes,
                        reads,
                        names,
                        headers,
                        failures,
                        group.watches(),
                        System::nanoTime);
        var description = new StatusDescription(links, headers, group, node.holdings());
        pipelines =
                new Pipelines(
                        loop,
                        arrivals,
                        names,
                        headers,
                        failures,
                        past,
                        node.calls(),
                        node.memory());
        maintenance =
                new MaintenanceService(
                        loop,
                        Heading.of(arrivals, headers, failures),
                        failures,
                        group.snapshots(),
                        node.backups().another(),
                        System::nanoTime);
        homes = new Homes(loop, group, node.holdings(), failures, links.directory());
        handingOn =
                new HandingOn(
                        loop,
                        line,
                        () -> links.otherLeader(group.bearings()),
                        failures,
                        headers.clusterId());
        var groups = new GroupsService(links, node.holdings());
        var surveyor = new Surveyor(node, line, groups, failures);
        var checks = new MemberChecks(group, node.holdings(), surveyor, headers, failures);
        var recovery = new RingRecovery(group, names, surveyor, headers, failures);
        leases = new LeasesService(arrivals, writes, headers, failures);
        services =
                List.of(
                        new KvService(names, writes, headers, failures, past, ranges, pipelines),
                        new KeyspacesService(writes, headers, failures, names, homes, recovery),
                        new ClientsService(writes, headers),
                        new WatchService(
                                arrivals,
                                headers,
                                failures,
                                names,
                                group.watches(),
                                answers,
                                events),
                        leases,
                        new HistoryService(writes, headers),
                        new LocksService(locking),
                        new ElectionsService(locking),
                        new ClusterService(headers, description, arrivals, failures, links, checks),
                        groups,
                        maintenance,
                        new DigestsService(arrivals, headers));
        maintenance.start();
    }

    @Override
    public List<ServerServiceDefinition> services() {
        return services.stream().map(BindableService::bindService).toList();
    }

    @Override
    public List<ServerInterceptor> atClientPort() {
        return List.of(handingOn);
    }

    @Override
    public void stop() {
        handingOn.stop();
        pipelines.stop();
        maintenance.stop();
        leases.stop();
        homes.ended();
    }
}
