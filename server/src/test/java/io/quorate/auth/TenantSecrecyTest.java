package io.quorate.auth;

import static io.quorate.boot.GrpcCalls.done;
import static io.quorate.boot.TenantCluster.GONE;
import static io.quorate.boot.TenantCluster.GUEST;
import static io.quorate.boot.TenantCluster.NEIGHBOUR;
import static io.quorate.boot.TenantCluster.NEIGHBOURS;
import static io.quorate.boot.TenantCluster.PLACED;
import static io.quorate.boot.TenantCluster.SHOP;
import static io.quorate.boot.TenantCluster.STALL;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.adapter.tls.Await;
import io.quorate.boot.ServedCalls;
import io.quorate.boot.ServedCalls.Call;
import io.quorate.boot.ServedCalls.Ports;
import io.quorate.boot.ServedCalls.Reply;
import io.quorate.boot.ServedCalls.Target;
import io.quorate.boot.TenantCluster;
import io.quorate.v1.GroupsGrpc;
import io.quorate.v1.ListGroupsRequest;
import io.quorate.v1.UserRequest;
import io.quorate.v1.UsersGrpc;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Pattern;

/** A tenant makes every call that a node serves, and learns no name of a neighbour. */
@Timeout(value = 400, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class TenantSecrecyTest {

    /** A name that nothing has. */
    private static final String NOBODY = "quail";

    /** How often two replies may differ before that counts. Numbers and leaders change. */
    private static final int COMPARISONS_MAX = 20;

    /** The calls after which a tenant may lack its token, its lease or its key. */
    private static final Pattern DESTRUCTIVE =
            Pattern.compile("(?i)revoke|delete|unlock|resign|signout|password");

    private static final Set<String> TRANSIENT =
            Set.of("UNAVAILABLE", "RESOURCE_EXHAUSTED", "UNAUTHENTICATED", "503", "429", "401");

    private static final Set<String> UNSERVED =
            Set.of("INVALID_ARGUMENT", "400", "405", "415", ServedCalls.TIMED_OUT);

    /** Its refusal of a keyspace with keys has the code of a malformed request. */
    private static final String LOAD = "quorate.v1.Loading/Load";

    /** Longer than a member waits before it refuses a call, unless it is a stream of etcd. */
    private static final Duration WAIT_FOR_LEADER = Duration.ofSeconds(4);

    /** What was found, by the state of the cluster and the call. */
    private final Map<String, String> faults = new ConcurrentSkipListMap<>();

    private final List<Integer> groupsOfNeighbours = new ArrayList<>();
    private TenantCluster cluster;
    private ServedCalls calls;
    private String state;

    @Test
    void noReplyNamesANeighbourOrConfirmsAGuess(@TempDir Path directory) throws Exception {
        try (var started = new TenantCluster(directory);
                var served = new ServedCalls(started.as("root"))) {
            cluster = started;
            calls = served;
            for (String name : List.of(GUEST, PLACED, "zebra-parts", "zebra-ring"))
                groupsOfNeighbours.add(cluster.groupOf(name));
            callAsBothTenants("healthy");
            callAtHome(SHOP, cluster.ports(cluster.holder));
            guess(NEIGHBOURS, groupsOfNeighbours);
            theSizeOfGroup1IsHidden();

            cluster.raiseAlarmOfGuest();
            cluster.stopVictim();
            thoseWhoSeeALaggingKeyspaceAreToldOfIt();
            callAsBothTenants("a member is down");
            for (Target target : detours()) callInTurn(target);

            cluster.loseVictim();
            callAsBothTenants("a group is lost");
            guess(List.of(PLACED), List.of(groupsOfNeighbours.get(1)));

            cluster.loseMajority();
            callWithoutMajority();
        }
        assertEquals(
                "", String.join("\n", faults.entrySet().stream().map(Object::toString).toList()));
    }

    private void theSizeOfGroup1IsHidden() throws Exception {
        var groups =
                GroupsGrpc.newBlockingV2Stub(cluster.as(SHOP))
                        .list(ListGroupsRequest.getDefaultInstance());
        if (groups.getGroups(0).getStoreBytes() != 0) faults.put("group 1", "shows its size");
    }

    private void thoseWhoSeeALaggingKeyspaceAreToldOfIt() throws Exception {
        for (String user : List.of("root", PLACED)) {
            var self = UserRequest.newBuilder().setName(user).build();
            List<String> lagging =
                    done(() -> UsersGrpc.newBlockingV2Stub(cluster.as(user)).signOut(self))
                            .getLaggingKeyspacesList();
            assertTrue(lagging.contains(PLACED), user + " is told of " + lagging);
        }
    }

    private void callAsBothTenants(String now) throws Exception {
        state = now;
        Ports entry = cluster.ports(cluster.entry);
        callAtHome(SHOP, entry);
        callAtHome(STALL, entry);
    }

    /** Names neighbours in requests and in headers, and their groups. */
    private void guess(List<String> neighbours, List<Integer> groups) throws Exception {
        Ports entry = cluster.ports(cluster.entry);
        Ports ofGuest = cluster.portOf(GUEST);
        List<Callable<Void>> all = new ArrayList<>();
        for (Call call : calls.all()) {
            if (call.takesName())
                all.add(() ->
                        compare(call, neighbours, NOBODY, name -> target(entry, name, Map.of())));
            if (call.name().startsWith("quorate."))
                all.add(() -> compare(call, groups, 999, this::inGroup));
            all.add(() -> compare(call, neighbours, NOBODY, name -> naming(entry, name)));
            all.add(() -> compare(call, List.of(GUEST), NOBODY, name -> naming(ofGuest, name)));
        }
        // The console serves only eight queries at once.
        run(all, Executors.newFixedThreadPool(8));
    }

    private static <T> void run(List<Callable<T>> all, ExecutorService threads) throws Exception {
        try (threads) {
            for (Future<T> done : threads.invokeAll(all)) done.get();
        }
    }

    /** The other ways that a tenant's call can take. */
    private List<Target> detours() {
        Ports entry = cluster.ports(cluster.entry);
        return List.of(
                naming(entry, "default"),
                target(entry, SHOP, Map.of("quorate-member", "n" + cluster.holder)),
                target(entry, SHOP, Map.of("quorate-redirect", "1", "quorate-group", "2")),
                target(cluster.portOf(GONE), SHOP, Map.of()));
    }

    private Target target(Ports ports, String name, Map<String, String> headers) {
        return new Target(ports, cluster.key(SHOP), name, headers);
    }

    private Target naming(Ports ports, String keyspace) {
        return target(ports, keyspace, Map.of("quorate-keyspace", keyspace));
    }

    private Target inGroup(int group) {
        return target(cluster.ports(cluster.entry), SHOP, Map.of("quorate-group", "" + group));
    }

    /** Each call must get past validation, and is repeated until it has a lasting result. */
    private void callAtHome(String tenant, Ports ports) throws Exception {
        var token = new AtomicReference<>(cluster.prepare(tenant));
        for (Call call : calls.all()) {
            Await.until(
                    call.name() + " has a result",
                    () -> {
                        Reply reply =
                                search(call, new Target(ports, token.get(), tenant, Map.of()));
                        if (isUnserved(reply) && !call.name().equals(LOAD))
                            faults.put("invalid: " + call.name(), reply.text());
                        if (DESTRUCTIVE.matcher(call.name()).find())
                            token.set(cluster.prepare(tenant));
                        return !TRANSIENT.contains(reply.code());
                    });
        }
    }

    private static boolean isUnserved(Reply reply) {
        // etcd's JSON also has the status 400 for a revision that was compacted.
        return (UNSERVED.contains(reply.code()) && !reply.text().contains("compacted"))
                || (reply.code().equals("403") && !reply.text().contains("permission denied"));
    }

    private void callInTurn(Target target) throws Exception {
        cluster.prepare(SHOP);
        for (Call call : calls.all()) {
            search(call, target);
            if (DESTRUCTIVE.matcher(call.name()).find()) cluster.prepare(SHOP);
        }
    }

    /** A right guess of a neighbour's name or group must get the reply of a wrong one. */
    private <T> Void compare(Call call, List<T> right, T wrong, Function<T, Target> targets)
            throws Exception {
        String toWrong = shape(search(call, targets.apply(wrong)), wrong);
        for (T guess : right) {
            String toRight = shape(call.sender().send(targets.apply(guess)), guess);
            for (int i = 1; i < COMPARISONS_MAX && !toRight.equals(toWrong); i++) {
                toWrong = shape(search(call, targets.apply(wrong)), wrong);
                toRight = shape(call.sender().send(targets.apply(guess)), guess);
            }
            if (!toRight.equals(toWrong))
                faults.put(
                        state + ": " + call.name() + " confirms a guess",
                        targets.apply(guess).headers() + " " + toRight + ", not " + toWrong);
        }
        return null;
    }

    /** A reply without its numbers, and without the guess, which it may repeat. */
    private static String shape(Reply reply, Object guess) {
        return reply.code()
                + " "
                + reply.text().replace(guess.toString(), "").replaceAll("-?[0-9]+", "");
    }

    /** The calls run side by side, because many wait seconds for a leader. */
    private void callWithoutMajority() throws Exception {
        state = "no majority";
        Ports entry = cluster.ports(cluster.entry);
        List<Callable<Reply>> all = new ArrayList<>();
        for (Target target :
                List.of(
                        target(entry, SHOP, Map.of()),
                        new Target(entry, cluster.key(STALL), STALL, Map.of()),
                        inGroup(groupsOfNeighbours.get(1))))
            for (Call call : calls.all())
                all.add(() -> search(call, target.within(WAIT_FOR_LEADER)));
        run(all, Executors.newVirtualThreadPerTaskExecutor());
    }

    private Reply search(Call call, Target target) throws Exception {
        Reply reply = call.sender().send(target);
        int at = reply.text().indexOf(NEIGHBOUR);
        if (at >= 0)
            faults.put(
                    state + ": " + call.name() + " names a neighbour",
                    reply.text()
                            .substring(
                                    Math.max(0, at - 40),
                                    Math.min(at + 40, reply.text().length())));
        return reply;
    }
}
