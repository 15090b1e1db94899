package io.quorate.api.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.quorate.call.FailureCallback;
import io.quorate.call.GrpcErrors;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.Entry;
import io.quorate.core.session.Floor;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.store.MemoryStore;
import io.quorate.peer.TestPeers;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The test plays the replica, and decides when reads are served. */
class KeyspaceResolverTest {

    private static final ReplicaPosition STANDING = new ReplicaPosition(1, new Floor(0, 0));

    private final KeyValueMachine state = new KeyValueMachine(new MemoryStore());
    private final ArrayDeque<ReplicaInput> mailbox = new ArrayDeque<>();
    private final List<String> met = new ArrayList<>();
    private final GrpcErrors failures = new GrpcErrors(TestPeers.directory());
    private final KeyspaceResolver names =
            new KeyspaceResolver(
                    mailbox::add,
                    failures,
                    name -> state.keyspaces().named(name),
                    () -> Directory.EMPTY);

    private final StreamObserver<String> call =
            new StreamObserver<>() {
                @Override
                public void onNext(String value) {
                    met.add(value);
                }

                @Override
                public void onError(Throwable failure) {
                    met.add(Status.fromThrowable(failure).getCode().name());
                }

                @Override
                public void onCompleted() {}
            };

    @Test
    void theDefaultKeyspaceNeedsNoLookup() {
        names.resolve("", call, this::meet);
        names.resolve("default", call, this::meet);
        assertEquals(List.of("1", "1"), met);
        assertEquals(0, mailbox.size());
    }

    @Test
    void aNameThatIsAppliedIsKnownAtOnce() {
        apply(create("a"));
        names.resolve("a", call, this::meet);
        assertEquals(List.of("2"), met);
        assertEquals(0, mailbox.size());
    }

    @Test
    void aNameThatIsNotAppliedYetIsNotUnknown() {
        names.resolve("a", call, this::meet);
        assertEquals(List.of(), met);
        apply(create("a"));
        serve(ReplicaInput.ReadLevel.LINEARIZABLE);
        assertEquals(List.of("2"), met);
    }

    @Test
    void aNameIsUnknownOnceALinearizableReadHasNotFoundIt() {
        names.resolve("a", call, this::meet);
        serve(ReplicaInput.ReadLevel.LINEARIZABLE);
        assertEquals(List.of("NOT_FOUND"), met);
    }

    @Test
    void aFailedConfirmationIsNotReportedAsAnUnknownName() {
        names.resolve("a", call, this::meet);
        var read = (ReplicaInput.Read) mailbox.remove();
        read.callback().failed(new Failure.NotConfirmed());
        assertEquals(List.of("UNAVAILABLE"), met);
    }

    @Test
    void aReadLooksTheNameUpInTheVeryStateThatItReads() {
        apply(create("a"));
        read("a");
        apply(new Command.DeleteKeyspace(2), create("a"));
        serve(ReplicaInput.ReadLevel.EVENTUAL);
        assertEquals(List.of("3"), met);
    }

    @Test
    void aReadAtANodeThatIsBehindGoesOnOnceTheNodeHasTheKeyspace() {
        read("a");
        serve(ReplicaInput.ReadLevel.EVENTUAL);
        assertEquals(List.of(), met);
        apply(create("a"));
        serve(ReplicaInput.ReadLevel.LINEARIZABLE);
        serve(ReplicaInput.ReadLevel.EVENTUAL);
        assertEquals(List.of("2"), met);
    }

    @Test
    void aKeyspaceDeletedDuringTheLookupIsUnknown() {
        read("a");
        serve(ReplicaInput.ReadLevel.EVENTUAL);
        apply(create("a"));
        serve(ReplicaInput.ReadLevel.LINEARIZABLE);
        apply(new Command.DeleteKeyspace(2));
        serve(ReplicaInput.ReadLevel.EVENTUAL);
        assertEquals(List.of("NOT_FOUND"), met);
        assertEquals(0, mailbox.size());
    }

    @Test
    void aFenceInAMissingKeyspaceHoldsNoLock() {
        assertEquals(Keyspaces.DEFAULT, names.ofFence(""));
        assertEquals(0, names.ofFence("a"));
    }

    private void read(String name) {
        names.read(
                response -> new ReplicaInput.Read(ReplicaInput.ReadLevel.EVENTUAL, response),
                name,
                FailureCallback.of(call, failures),
                (_, _, keyspace) -> meet(keyspace));
    }

    private void meet(int keyspace) {
        met.add(Integer.toString(keyspace));
    }

    private void serve(ReplicaInput.ReadLevel level) {
        var read = (ReplicaInput.Read) mailbox.remove();
        assertEquals(level, read.level());
        read.callback().serve(state, STANDING);
    }

    private static Command create(String name) {
        return new Command.CreateKeyspace(
                name, Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
    }

    private void apply(Command... commands) {
        List<Entry> entries = new ArrayList<>();
        long index = state.applied().index();
        for (Command command : commands) {
            entries.add(Entry.command(1, ++index, CommandCodec.encode(command)));
        }
        assertEquals(Optional.of(commands.length), state.apply(entries).map(List::size));
    }
}
