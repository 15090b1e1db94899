package io.quorate.api.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.quorate.boot.TestNodes;
import io.quorate.boot.exit.StartupException;
import io.quorate.cli.Kvctl;
import io.quorate.cli.output.Streams;
import io.quorate.client.Bytes;
import io.quorate.client.ConflictException;
import io.quorate.client.Consistency;
import io.quorate.client.Fence;
import io.quorate.client.KeyContext;
import io.quorate.client.Keys;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.NotDoneException;
import io.quorate.client.QuorumOptions;
import io.quorate.client.QuorumSettings;
import io.quorate.client.RangeQuery;
import io.quorate.client.RequestOptions;
import io.quorate.client.Session;
import io.quorate.client.Token;
import io.quorate.client.Txn;
import io.quorate.client.WatchQuery;
import io.quorate.client.core.Floors;
import io.quorate.client.core.Guarantee;
import io.quorate.client.core.Reason;
import io.quorate.core.command.ClusterVersion;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;
import io.quorate.wire.GroupHeader;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;

/** The Java client at one whole node. Each test has a quorum keyspace of its own. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class RingCallsTest {

    private static final Bytes KEY = Bytes.utf8("k");
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes B = Bytes.utf8("b");
    private static final RangeQuery ALL = RangeQuery.prefix(Bytes.EMPTY);

    private static TestNodes nodes;
    private static String address;
    private static KvClient client;

    private final KvClient carts = create("carts", QuorumSettings.DEFAULT);

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException, StartupException {
        nodes = new TestNodes(directory, 1);
        address = nodes.start(1).addresses().clientListen().toString();
        client =
                KvClient.builder()
                        .endpoints(List.of(address))
                        .options(RequestOptions.defaults().withTimeout(Duration.ofMinutes(1)))
                        .build();
        while (client.statusAsync(address).join().clusterVersion() < ClusterVersion.WITH_GROUPS) {}
    }

    @AfterEach
    void delete() {
        nodes.assertNoFatalError();
        client.keyspaces().delete("carts");
    }

    @AfterAll
    static void stop() {
        client.close();
        nodes.close();
    }

    private static KvClient create(String name, QuorumSettings settings) {
        client.keyspaces().createQuorum(name, KeyspaceLimits.NONE, settings);
        return client.keyspace(name);
    }

    private static void assertRefused(Reason reason, Executable... calls) {
        for (Executable call : calls) {
            var why = assertThrows(NotDoneException.class, call);
            assertEquals(reason, why.reason(), why::getMessage);
        }
    }

    private KvClient at(Consistency level) {
        return carts.with(carts.options().withConsistency(level));
    }

    @Test
    void aContextReplacesExactlyWhatItsResponseKnew() {
        KeyContext first = carts.put(KEY, A).header().context();
        carts.put(KEY, B);
        var both = assertThrows(ConflictException.class, () -> carts.get(KEY)).siblings();
        assertEquals(List.of(A, B), both.values());
        carts.put(KEY, KEY, KeyContext.parse(first.toString()));
        assertEquals(List.of(B, KEY), carts.siblings(KEY).values());
        carts.delete(KEY, both.context());
        assertEquals(KEY, at(Consistency.EVENTUAL).get(KEY).kv().orElseThrow().value());
        assertTrue(carts.delete(KEY).deleted());
        assertFalse(carts.delete(KEY).deleted());
    }

    @Test
    void aDeleteThatArrivesLateRemovesNoLaterWrite() {
        List<DeleteRequest> sent = new CopyOnWriteArrayList<>();
        carts.put(KEY, A);
        try (var overheard =
                KvClient.builder()
                        .endpoints(List.of(address))
                        .options(carts.options())
                        .interceptors(recording(sent))
                        .build()) {
            assertTrue(overheard.delete(KEY).deleted());
        }
        var group = new Metadata();
        GroupHeader.addTo(group, carts.put(KEY, B).header().group());
        ManagedChannel channel = NettyChannelBuilder.forTarget(address).usePlaintext().build();
        try {
            var late =
                    KvGrpc.newBlockingStub(channel)
                            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(group));
            assertEquals(2, sent.size());
            assertEquals(1, late.delete(sent.getFirst()).getDeleted(), "the read finds a value");
            assertEquals(0, late.delete(sent.getLast()).getDeleted());
        } finally {
            channel.shutdownNow();
        }
        assertEquals(List.of(B), carts.siblings(KEY).values());
    }

    /** Notes the deletes that are meant for a ring. */
    private static ClientInterceptor recording(List<DeleteRequest> sent) {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void sendMessage(Q request) {
                        if (request instanceof DeleteRequest delete
                                && delete.getContext().hasQuorum()) sent.add(delete);
                        super.sendMessage(request);
                    }
                };
            }
        };
    }

    @Test
    void theHintForSiblingsIsACommandThatMergesThem() {
        Bytes key = Bytes.utf8("-anna's $cart");
        carts.put(key, A);
        carts.put(key, B);
        var said = new StringWriter();
        String[] get = {
            "get", "--endpoints", address, "--keyspace", "carts", "--", "-anna's $cart"
        };
        assertEquals(10, Kvctl.run(get, streams("", said, Map.of("KVCTL_TIMEOUT", "60s"))));
        String hint =
                said.toString().replaceFirst("(?s).*Merge them with 'kvctl (.*)'\\.\\s*", "$1\n");
        var shell = streams(hint, said, Map.of("KVCTL_ENDPOINTS", address, "KVCTL_TIMEOUT", "60s"));
        assertEquals(0, Kvctl.run(new String[] {"shell"}, shell), said::toString);
        assertTrue(hint.contains("--endpoints " + address), hint);
        assertEquals(List.of(Bytes.utf8("VALUE")), carts.siblings(key).values());
    }

    private static Streams streams(
            String input, StringWriter said, Map<String, String> environment) {
        return new Streams(
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                OutputStream.nullOutputStream(),
                new PrintWriter(said),
                false,
                false,
                false,
                environment);
    }

    @Test
    void putsWithoutAContextPileUpToALimitUnlessTheLastWriterWins() {
        KvClient latest =
                create(
                        "latest",
                        QuorumSettings.DEFAULT.with(QuorumSettings.Conflict.LAST_WRITER_WINS));
        for (int i = 0; i < 16; i++) {
            carts.put(KEY, A);
            latest.put(KEY, A);
        }
        assertRefused(Reason.SIBLINGS_FULL, () -> carts.put(KEY, B));
        latest.put(KEY, B);
        assertEquals(List.of(B), latest.siblings(KEY).values());
    }

    @Test
    void aResolveMergesAgainIfOthersFillTheKeyMeanwhile() {
        Bytes large = Bytes.wrap(new byte[(1 << 20) + 256]);
        List<Integer> merged = new ArrayList<>();
        carts.put(KEY, A);
        carts.resolve(
                KEY,
                values -> {
                    if (merged.isEmpty()) {
                        for (int i = 0; i < 5; i++) carts.put(KEY, large);
                    }
                    merged.add(values.size());
                    return large;
                });
        assertEquals(List.of(1, 6), merged);
        assertEquals(1, carts.siblings(KEY).values().size());
    }

    /** The node has the smallest segments, whose batches are smaller than this row. */
    @Test
    void theLargestSiblingsPassTheJournalAndReachTheClient() {
        Bytes large = Bytes.wrap(new byte[(1 << 20) + 256]);
        for (int i = 0; i < 5; i++) carts.put(KEY, large);
        assertRefused(Reason.SIBLINGS_FULL, () -> carts.put(KEY, large));
        assertEquals(5, carts.siblings(KEY).values().size());
        assertEquals(5, carts.range(ALL).kvs().size());
    }

    @Test
    void aSessionReplacesWhatItHasSeenAndNothingElse() {
        Session session = carts.session();
        session.put(KEY, KEY);
        carts.put(KEY, A);
        session.put(KEY, B);
        assertEquals(
                List.of(A, B),
                assertThrows(ConflictException.class, () -> session.get(KEY)).siblings().values());
        session.put(KEY, KEY);
        assertEquals(List.of(KEY), carts.siblings(KEY).values());
        Floors.RingFloor floor = session.token().floors().rings().firstEntry().getValue();
        assertFalse(floor.read().isEmpty() || floor.written().isEmpty());
        assertTrue(session.token().toString().startsWith("q2."));
        assertEquals(session.token(), Token.parse(session.token().toString()));
    }

    @Test
    void aSessionIsToldThatNothingOrdersTwoKeyspaces() {
        for (List<String> names :
                List.of(List.of("carts", "default"), List.of("default", "carts"))) {
            Session session = client.session().keyspace(names.getFirst());
            session.put(KEY, A);
            Session elsewhere = session.keyspace(names.getLast());
            assertRefused(Reason.UNSUPPORTED, () -> elsewhere.put(KEY, B));
            elsewhere.with(Set.of(Guarantee.READ_YOUR_WRITES)).put(KEY, B);
        }
    }

    @Test
    void impossibleFloorsAndASeventeenthRingAreRefused() {
        var header = carts.get(KEY).header();
        var rings = new TreeMap<Integer, Floors.RingFloor>();
        Executable read =
                () ->
                        carts.session(
                                        Token.of(
                                                new Floors(
                                                        header.clusterId(),
                                                        0,
                                                        new TreeMap<>(),
                                                        new TreeMap<>(),
                                                        rings)))
                                .get(KEY);
        var backwards = new Floors.RingFloor(List.of(5L, -1L), List.of());
        for (int i = 1; i <= 16; i++) rings.put(header.group() + i, backwards);
        assertRefused(Reason.UNSUPPORTED, read);
        rings.put(header.group(), backwards);
        assertRefused(Reason.INVALID, read);
    }

    @Test
    void aMemberThatLacksARingOfTheSessionIsBehind() {
        var header = carts.get(KEY).header();
        var newer =
                new TreeMap<>(
                        Map.of(header.group() + 1, new Floors.RingFloor(List.of(), List.of())));
        var floors = new Floors(header.clusterId(), 0, new TreeMap<>(), new TreeMap<>(), newer);
        Session hasty =
                carts.with(carts.options().withTimeout(Duration.ofMillis(200)))
                        .session(Token.of(floors));
        while (assertThrows(NotDoneException.class, () -> hasty.get(KEY)).reason()
                != Reason.BEHIND) {}
    }

    @Test
    void aRangeOfManyPagesCountsKeysAndShowsEachValue() {
        Bytes large = Bytes.wrap(new byte[700_000]);
        for (int i = 0; i < 7; i++) carts.put(Bytes.utf8("k" + i % 6), large);
        assertEquals(7, carts.session().range(ALL).kvs().size());
        assertEquals(6, carts.count(ALL).count());
        for (int limit = 1; limit <= 7; limit++) {
            var some = carts.range(ALL.keysOnly().limitedTo(limit));
            assertEquals(Math.min(limit, 6), some.kvs().size());
            assertEquals(limit < 6, some.more());
        }
        assertEquals(0, carts.count(RangeQuery.between(Bytes.utf8("k4"), KEY)).count());
    }

    @Test
    void numbersOutOfRangeAreRefused() {
        for (int bad : new int[] {0, -1, 2, Integer.MIN_VALUE, Integer.MAX_VALUE}) {
            KvClient asking = carts.with(carts.options().withQuorum(QuorumOptions.of(bad, bad)));
            assertRefused(
                    Reason.INVALID,
                    () -> create("bad", QuorumSettings.of(bad, 1, 1)),
                    () -> create("bad", QuorumSettings.of(1, bad, 1)),
                    () -> create("bad", QuorumSettings.of(1, 1, bad)),
                    () -> asking.get(KEY),
                    () -> asking.range(ALL),
                    () -> asking.put(KEY, A),
                    () -> asking.delete(KEY));
        }
    }

    @Test
    void aContextThatIsNotOfThisKeyChangesNothing() {
        KeyContext old = carts.put(KEY, A).header().context();
        delete();
        create("carts", QuorumSettings.DEFAULT);
        byte[] good = carts.put(KEY, A).header().context().sealed().toArray();
        var bad =
                new ArrayList<>(
                        List.of(
                                old.sealed(),
                                carts.get(B).header().context().sealed(),
                                Bytes.wrap(new byte[1 << 20])));
        for (int i = 0; i < good.length; i++) {
            byte[] changed = good.clone();
            changed[i]++;
            bad.add(Bytes.wrap(changed));
            if (i > 0) bad.add(Bytes.wrap(Arrays.copyOf(good, i)));
        }
        for (Bytes each : bad)
            assertRefused(Reason.INVALID, () -> carts.put(KEY, B, new KeyContext(each)));
        assertRefused(Reason.INVALID, () -> client.put(KEY, B, old));
        assertEquals(List.of(A), carts.siblings(KEY).values());
    }

    @Test
    void operationsThatNeedATotalOrderAreRefused() {
        Duration hour = Duration.ofHours(1);

        assertRefused(
                Reason.UNSUPPORTED,
                () -> carts.txn(Txn.when().then(Txn.put(KEY, A))),
                () -> carts.put(KEY, A, 7),
                () -> carts.delete(Keys.prefix(KEY)),
                () -> carts.leases().grant(hour),
                () -> carts.exactlyOnce().put(KEY, A),
                () -> carts.watch(WatchQuery.key(KEY)).next(),
                () -> carts.with(carts.options().withFence(new Fence("", KEY, 1))).put(KEY, A),
                () ->
                        client.with(client.options().withFence(new Fence("carts", KEY, 1)))
                                .put(KEY, A),
                () -> at(Consistency.LINEARIZABLE).get(KEY),
                () -> at(Consistency.bounded(hour)).get(KEY),
                () -> at(Consistency.atRevision(1)).range(ALL));
        try (var pipeline = carts.pipeline()) {
            var why = assertThrows(CompletionException.class, pipeline.put(KEY, A)::join);
            assertEquals(Reason.UNSUPPORTED, ((NotDoneException) why.getCause()).reason());
        }
        assertEquals(0, carts.count(ALL).count());
    }

    @Test
    void aPlainClientSeesSiblings() {
        ManagedChannel channel = NettyChannelBuilder.forTarget(address).usePlaintext().build();
        var plain = KvGrpc.newBlockingStub(channel);
        carts.put(KEY, A);
        var there = RequestContext.newBuilder().setKeyspace("carts").build();
        ByteString key = ByteString.copyFrom(KEY.toArray());
        try {
            plain.put(PutRequest.newBuilder().setContext(there).setKey(key).build());
            var found = plain.get(GetRequest.newBuilder().setContext(there).setKey(key).build());
            assertEquals(2, found.getSiblingsCount());
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void kvctlSaysWhatToUseInstead() {
        for (String line :
                List.of(
                        "lock k true",
                        "elect k v",
                        "compact 1",
                        "get --consistency linearizable k",
                        "watch --coalesce k")) {
            var said = new StringWriter();
            var streams =
                    streams("", said, Map.of("KVCTL_ENDPOINTS", address, "KVCTL_TIMEOUT", "60s"));
            assertEquals(
                    1, Kvctl.run(("--keyspace carts " + line).split(" "), streams), line + said);
            assertTrue(said.toString().contains("use a consensus keyspace"), line + said);
        }
    }

    @Test
    void callsWithoutContextsGetNone() {
        KvClient plain =
                carts.with(carts.options().withoutContexts().withQuorum(QuorumOptions.of(1, 1)));
        assertEquals(KeyContext.NONE, plain.put(KEY, A).header().context());
        assertEquals(KeyContext.NONE, plain.get(KEY).header().context());
        assertEquals(List.of(), plain.get(KEY).header().quorum().orElseThrow().writes());
        assertEquals(List.of(A), plain.siblings(KEY).values());
    }

    @Test
    void sessionsResolvesAndDeletesGetTheirContextsAllTheSame() {
        KvClient plain = carts.with(carts.options().withoutContexts());
        plain.put(KEY, A);
        plain.resolve(KEY, _ -> B);
        assertEquals(List.of(B), plain.siblings(KEY).values());
        Session session = plain.session();
        session.get(KEY);
        session.put(KEY, A);
        assertEquals(List.of(A), plain.siblings(KEY).values());
        plain.session().keyspace("default").put(KEY, A);
        assertTrue(plain.delete(KEY).deleted());
        assertEquals(List.of(), plain.siblings(KEY).values());
    }
}
