package io.quorate.api.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.call.ResponseHeaders;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Limits;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.placement.Zones;
import io.quorate.peer.TestNodeInfo;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.UpdateRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.util.List;

/** What a ring's machine is told of a request on the wire. */
final class RingRequestValidatorTest {

    private static final GroupId RING = new GroupId(2);

    private final RequestContext.Builder context = RequestContext.newBuilder().setKeyspace("carts");
    private boolean isRemoved;
    private final RingRequestValidator validator =
            new RingRequestValidator(
                    new ServedRing(
                            RING,
                            new Keyspace(
                                    2,
                                    "carts",
                                    1,
                                    Keyspace.Replication.QUORUM,
                                    KeyspaceLimits.NONE,
                                    null,
                                    null),
                            () -> 0,
                            null,
                            () ->
                                    Ring.create(
                                            new RingSettings(
                                                    1, 1, 1, RingSettings.Conflict.SIBLINGS),
                                            Bytes.wrap(new byte[Ring.SECRET_BYTES]),
                                            List.of(new NodeId("n1")),
                                            Zones.NONE),
                            null,
                            null,
                            () -> isRemoved,
                            () -> KeyspaceLimits.NONE),
                    new ResponseHeaders(
                            TestNodeInfo.of(7, new NodeId("n1"), 11, "", "", "", "raft", ""),
                            RING,
                            () -> Directory.EMPTY,
                            () -> 0));

    private PutRequest put() {
        return PutRequest.newBuilder().setContext(context).build();
    }

    @Test
    void readsAndWritesOfASessionWaitAsLongAsWaitMsSays() {
        context.setLevel(ConsistencyLevel.SESSION).setWaitMs(30);

        assertEquals(30_000_000, validator.read(context.build()).terms().sessionWaitNanos());
        assertEquals(30_000_000, validator.put(put()).terms().sessionWaitNanos());
        assertEquals(
                Long.MAX_VALUE,
                validator.read(context.clearWaitMs().build()).terms().sessionWaitNanos());
    }

    @Test
    void aRemovedNodeNeitherReadsNorWrites() {
        isRemoved = true;

        var read =
                assertThrows(StatusRuntimeException.class, () -> validator.read(context.build()));
        var write = assertThrows(StatusRuntimeException.class, () -> validator.put(put()));

        assertEquals(Status.Code.UNAVAILABLE, read.getStatus().getCode());
        assertEquals(
                "this node was removed from the cluster; not done",
                write.getStatus().getDescription());
    }

    /** A client that is told that its write is exactly-once would repeat an increment. */
    @Test
    void aWriteThatAsksForExactlyOnceIsRefused() {
        context.setClientId(1).setSequence(1);

        var refused = assertThrows(StatusRuntimeException.class, () -> validator.put(put()));

        assertTrue(refused.getMessage().contains("exactly-once"), refused::getMessage);
    }

    @Test
    void aValueOrAnElementOverItsLimitIsRefused() {
        var value = ByteString.copyFrom(new byte[Limits.VALUE_BYTES_MAX + 1]);
        var element = value.substring(0, Limits.ELEMENT_BYTES_MAX + 1);
        var update = UpdateRequest.newBuilder().setContext(context);

        assertTooLarge(() -> validator.put(put().toBuilder().setValue(value).build()));
        assertTooLarge(() -> validator.update(update.setAdd(element).build()));
        assertTooLarge(() -> validator.update(update.setRemove(element).build()));
    }

    private static void assertTooLarge(Executable request) {
        var refused = assertThrows(StatusRuntimeException.class, request);
        assertTrue(refused.getMessage().contains("values of at most"), refused::getMessage);
    }
}
