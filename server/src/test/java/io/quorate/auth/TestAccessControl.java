package io.quorate.auth;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.grpc.Metadata;
import io.quorate.api.group.FakeReplica;
import io.quorate.call.SilentCallListener;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Privileges;
import io.quorate.core.access.Right;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Route;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.FakeEngineView;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;
import io.quorate.wire.AuthorizationHeader;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/**
 * The access control of one node, over the real state of group 1. The test's thread is the event
 * loop, so the node catches up with its leader only in {@link #runLoop}.
 */
public final class TestAccessControl implements AutoCloseable {

    public final FakeReplica replica = new FakeReplica();
    public final AccessControl access;

    private final BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
    final KeyValueMachine state = new KeyValueMachine(new MemoryStore());

    /** The wall clock by which credentials expire. */
    Instant now = Instant.EPOCH;

    public TestAccessControl() {
        this(Optional.empty());
    }

    /** {@code staleMax} is how long the node authorizes calls without a leader. */
    TestAccessControl(Optional<Duration> staleMax) {
        replica.drive(state);
        access =
                new AccessControl(
                        loop::add,
                        1,
                        input -> {
                            replica.post(input);
                            loop.add(replica::turn);
                        },
                        state::directory,
                        staleMax,
                        1,
                        () -> now,
                        new SilentCallListener());
        access.add(GroupId.FIRST, state);
    }

    public void runLoop() {
        while (!loop.isEmpty()) loop.remove().run();
    }

    /** Runs the loop until a request has its result, which may come from a worker thread. */
    <T> T await(Consumer<Consumer<T>> request) throws InterruptedException {
        List<T> results = new ArrayList<>();
        request.accept(results::add);
        while (results.isEmpty()) runNextTask();
        return results.getFirst();
    }

    /** Waits for a task, such as the result of a worker thread, and runs it. */
    void runNextTask() throws InterruptedException {
        loop.take().run();
    }

    /** Opens a stream that never expires. It runs {@code check} to be authorized again. */
    void openStream(Runnable check) {
        access.opened(
                new AccessControl.OpenStream() {
                    @Override
                    public boolean hasExpired() {
                        return false;
                    }

                    @Override
                    public void reauthorize() {
                        check.run();
                    }
                });
    }

    /** Makes these nodes the cluster's members. */
    void setMembers(String... names) {
        var addresses = new TreeMap<NodeId, String>();
        for (String name : names) addresses.put(new NodeId(name), name + ":7201");
        access.follow(
                new FakeEngineView(
                        EngineStatus.Role.FOLLOWER,
                        addresses.firstKey(),
                        Members.ofVoters(addresses)));
    }

    /** Turns authentication on, and leaves anonymous callers no right. */
    public void enable() {
        change(new AccountChange.Enable(Secrets.hashPassword("right", 1)));
        change(new AccountChange.RevokeRole("anonymous", "unrestricted"));
    }

    public void change(AccountChange change) {
        apply(new Command.ChangeAccounts(change));
    }

    void applyAsRoot(Command command) {
        apply(new Command.By(privileges("root").user().caller(), Command.Purpose.DIRECT, command));
    }

    void apply(Command command) {
        Outcome outcome = replica.apply(CommandCodec.encode(command));
        assertFalse(outcome instanceof Outcome.Refused, outcome::toString);
    }

    /** Adds a user with a role of the same name. Returns the headers of its calls. */
    public Metadata addUser(String name, Grant... grants) {
        String secret = Secrets.newApiKey();
        change(new AccountChange.AddRole(name));
        if (grants.length > 0) change(new AccountChange.AddGrants(name, List.of(grants)));
        change(new AccountChange.AddUser(name, "", List.of(name)));
        change(new AccountChange.AddKey(name, "main", Secrets.hashApiKey(secret)));
        var headers = new Metadata();
        headers.put(AuthorizationHeader.KEY, AuthorizationHeader.text(secret));
        return headers;
    }

    Privileges privileges(String user) {
        return state.accounts()
                .privileges(state.accounts().named(user).orElseThrow().caller())
                .orElseThrow();
    }

    /** Creates a keyspace in group 1, and returns its id. */
    int addKeyspace(String name) {
        applyAsRoot(creation(name));
        return state.keyspaces().named(name).orElseThrow().id();
    }

    /** Creates a keyspace in a new group, and returns its id. Groups get the numbers from 2 on. */
    int addKeyspaceWithGroup(String name) {
        applyAsRoot(
                new Command.CreateRoutedKeyspace(
                        creation(name), new Route.InGroup(EngineKind.RAFT, Members.NONE)));
        return state.keyspaces().named(name).orElseThrow().id();
    }

    private static Command.CreateKeyspace creation(String name) {
        return new Command.CreateKeyspace(
                name, Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
    }

    /** A right on the keys from {@code start} up to {@code end}. */
    public static Grant grant(Right right, int keyspace, String start, String end) {
        return new Grant(right, keyspace, bytes(start), bytes(end));
    }

    static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        access.stop();
    }
}
