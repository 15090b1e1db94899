package io.quorate.api.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.quorate.api.group.ServiceFixture;
import io.quorate.core.Bytes;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Keyspaces;
import io.quorate.transport.FakeCall;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.Optional;

/** Watches in group 1 that begin before their keyspace was created. */
final class EarlyRevisionTest {

    private static final String NAME = "shop";
    private static final Bytes KEY = Bytes.utf8("k");

    private final ServiceFixture served = new ServiceFixture();
    private final WatchService service =
            new WatchService(
                    served.context,
                    served.watches,
                    served.responseBudget,
                    new WireEventCache(1 << 20));

    @BeforeEach
    void begin() {
        served.apply(new Command.RaiseVersion(ClusterVersion.NEWEST));
        put(Keyspaces.DEFAULT);
    }

    @Test
    void aWatchInTheFirstKeyspaceOfANameShowsAllChanges() {
        long early = put(Keyspaces.DEFAULT);
        put(create());
        assertShowsOneChange(watch(early));
    }

    @Test
    void aWatchIsRefusedOnlyUpToTheDeletionOfAnEarlierKeyspace() {
        served.apply(new Command.DeleteKeyspace(create()));
        long deleted = served.state.revision();
        put(Keyspaces.DEFAULT);
        put(create());
        assertEquals(Status.Code.NOT_FOUND, watch(deleted).failure.orElseThrow().getCode());
        assertShowsOneChange(watch(deleted + 1));
        assertShowsOneChange(watch(1));
    }

    private int create() {
        served.apply(
                new Command.CreateKeyspace(
                        NAME, Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE));
        return served.state.keyspaces().named(NAME).orElseThrow().id();
    }

    private long put(int keyspace) {
        served.apply(new Command.Put(keyspace, KEY, KEY));
        return served.state.revision();
    }

    private FakeCall<WatchResponse> watch(long from) {
        var request = WatchRequest.newBuilder().setKey(ByteString.copyFrom(KEY.toArray()));
        request.setFromRevision(from).getContextBuilder().setKeyspace(NAME);
        var call = new FakeCall<WatchResponse>();
        service.watch(request.build(), call);
        served.settle();
        return call;
    }

    private static void assertShowsOneChange(FakeCall<WatchResponse> call) {
        assertEquals(Optional.empty(), call.failure);
        assertEquals(1, call.responses.stream().mapToInt(WatchResponse::getEventsCount).sum());
    }
}
