package io.quorate.api.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;

import io.grpc.StatusRuntimeException;
import io.quorate.core.Bytes;
import io.quorate.core.access.Owner;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Version;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.store.MemoryStore;
import io.quorate.transport.Payloads;
import io.quorate.v1.Fence;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Places in queues, as the state machine has them. */
class LockQueueTest {

    private static final LockQueue QUEUE = queue("jobs");
    private static final Optional<Bytes> ANY = Optional.empty();

    private final KeyValueMachine machine = new KeyValueMachine(new MemoryStore());

    private static LockQueue queue(String name) {
        return LockQueue.of(ByteString.copyFromUtf8(name));
    }

    @Test
    void placesAreOrderedByCreation() {
        long third = enter(QUEUE, 0x300, ANY);
        long first = enter(QUEUE, 0x100, ANY);
        long second = enter(QUEUE, 0x200, ANY);
        assertEquals(new LockQueue.Rank.First(third), rank(0x300, third));
        assertEquals(new LockQueue.Rank.Behind(QUEUE.key(0x300)), rank(0x100, first));
        assertEquals(new LockQueue.Rank.Behind(QUEUE.key(0x100)), rank(0x200, second));
        leave(0x100, first);
        assertEquals(new LockQueue.Rank.Gone(), rank(0x100, first));
        assertEquals(new LockQueue.Rank.Behind(QUEUE.key(0x300)), rank(0x200, second));
        leave(0x300, third);
        assertEquals(new LockQueue.Rank.First(second), rank(0x200, second));
    }

    @Test
    void aLeaseThatAsksTwiceHasOnePlace() {
        long first = enter(QUEUE, 1, ANY);
        enter(QUEUE, 2, ANY);
        assertEquals(first, enter(QUEUE, 1, ANY));
        assertEquals(new LockQueue.Rank.First(first), rank(1, first));
    }

    @Test
    void aPlaceThatWasGivenUpAndTakenAnewIsAnother() {
        long first = enter(QUEUE, 1, ANY);
        assertEquals(true, leave(1, first));
        long again = enter(QUEUE, 1, ANY);
        assertEquals(new LockQueue.Rank.Gone(), rank(1, first));
        assertEquals(false, leave(1, first));
        assertEquals(new LockQueue.Rank.First(again), rank(1, again));
    }

    @Test
    void aCandidateKeepsItsPlaceWhenItChangesItsValue() {
        long created = enter(QUEUE, 1, Optional.of(Bytes.utf8("one")));
        long written = machine.revision();
        enter(QUEUE, 1, Optional.of(Bytes.utf8("one")));
        assertEquals(written, machine.revision());
        assertEquals(created, enter(QUEUE, 1, Optional.of(Bytes.utf8("other"))));
        enter(QUEUE, 1, ANY);
        try (KeyValueView view = machine.view()) {
            var leader = QUEUE.first(view).orElseThrow();
            assertEquals(Bytes.utf8("other"), leader.version().value());
            assertEquals(1, leader.version().lease());
        }
    }

    /**
     * Covers a name that is a prefix of another, and keys that have more than a lease's number
     * after the name.
     */
    @Test
    void onlyItsOwnPlacesAreInAQueue() {
        enter(queue("jobs/a"), 1, ANY);
        enter(queue("jobs/1"), 1, ANY);
        enter(queue("job"), 1, ANY);
        for (String other :
                List.of("jobs/", "jobs/x", "jobs/01", "jobs/A", "jobs/11111111111111111")) {
            apply(new Command.Put(Keyspaces.DEFAULT, Bytes.utf8(other), Bytes.EMPTY));
        }
        try (KeyValueView view = machine.view()) {
            assertEquals(Optional.empty(), QUEUE.first(view));
        }
        long created = enter(QUEUE, 2, ANY);
        assertEquals(new LockQueue.Rank.First(created), rank(2, created));
    }

    /** An application that keeps its orders under the name of a lock. */
    @Test
    void anOrdinaryKeyThatLooksLikeAPlaceIsNone() {
        var order = new Command.Put(Keyspaces.DEFAULT, Bytes.utf8("jobs/17"), Bytes.utf8("mine"));
        apply(order);
        apply(new Command.Put(Keyspaces.DEFAULT, Bytes.utf8("jobs/0"), Bytes.utf8("mine")));
        long created = enter(QUEUE, 2, ANY);
        assertEquals(new LockQueue.Rank.First(created), rank(2, created));

        assertEquals(0, enter(QUEUE, 0x17, Optional.of(Bytes.utf8("a candidate's"))));
        assertEquals(new LockQueue.Rank.Gone(), rank(0x17, 1));
        assertEquals(false, leave(0x17, 1));
        try (KeyValueView view = machine.view()) {
            assertEquals(order.value(), view.get(1, order.key()).orElseThrow().value());
            assertEquals(QUEUE.key(2), QUEUE.first(view).orElseThrow().key());
        }
    }

    @Test
    void aPlaceThatIsOverwrittenByAnOrdinaryKeyIsLost() {
        long first = enter(QUEUE, 1, ANY);
        long second = enter(QUEUE, 2, ANY);
        apply(new Command.Put(Keyspaces.DEFAULT, QUEUE.key(1), Bytes.EMPTY));
        assertEquals(new LockQueue.Rank.Gone(), rank(1, first));
        assertEquals(new LockQueue.Rank.First(second), rank(2, second));
    }

    @Test
    void aPlacesKeyNamesItsLease() {
        for (long lease : new long[] {1, 255, Long.MAX_VALUE - 1}) {
            assertEquals(OptionalLong.of(lease), LockQueue.lease(QUEUE.key(lease)));
        }
        for (String none : List.of("/1", "jobs", "jobs/", "jobs/g", "jobs/12345678901234567")) {
            assertEquals(OptionalLong.empty(), LockQueue.lease(Bytes.utf8(none)), none);
        }
    }

    @Test
    void namesHaveTheirLimits() {
        assertThrows(StatusRuntimeException.class, () -> queue(""));
        assertThrows(StatusRuntimeException.class, () -> queue("n".repeat(8_176)));
        LockQueue longest = queue("n".repeat(8_175));
        enter(longest, Limits.LEASE_ID_MAX, ANY);
    }

    private LockQueue.Rank rank(long lease, long created) {
        try (KeyValueView view = machine.view()) {
            return QUEUE.rank(view, QUEUE.key(lease), created);
        }
    }

    private long enter(LockQueue queue, long lease, Optional<Bytes> value) {
        if (!machine.leases(Owner.ANYONE).contains(lease))
            apply(new Command.GrantLease(lease, 1L << 40));
        return LockCommands.enqueued(
                        apply(
                                LockCommands.enqueue(
                                        queue, lease, value, LockCommands.Existing.KEPT)))
                .map(Version::createRevision)
                .orElse(0L);
    }

    @Test
    void leavingTheQueueReportsItsRevision() {
        long created = enter(QUEUE, 1, ANY);
        var left = apply(LockCommands.dequeue(1, place(1, created), 0));
        assertEquals(created + 1, LockCommands.txn(left).revision());
        var said = apply(LockCommands.dequeue(1, place(1, created), 0));
        assertEquals(created + 1, LockCommands.txn(said).revision(), "it changed nothing");
    }

    private static Fence place(long lease, long created) {
        return Fence.newBuilder()
                .setKey(Payloads.toWire(QUEUE.key(lease)))
                .setCreateRevision(created)
                .build();
    }

    private boolean leave(long lease, long created) {
        return LockCommands.dequeued(apply(LockCommands.dequeue(1, place(lease, created), 0)));
    }

    private Outcome apply(Command command) {
        long index = machine.applied().index() + 1;
        var entry = Entry.command(1, index, CommandCodec.encode(command));
        return machine.apply(List.of(entry)).orElseThrow().getFirst();
    }
}
