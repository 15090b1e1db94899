package io.quorate.api;

import static io.quorate.boot.GrpcCalls.emptyRequest;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.LoopWork;
import io.quorate.boot.NodeWithUsers;
import io.quorate.core.command.Limits;
import io.quorate.v1.AccountsResponse;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PipelineResult;
import io.quorate.v1.WatchResponse;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The most expensive requests go to a real node, and {@link LoopWork} counts its longest pass.
 * Requests are in the text format of Protocol Buffers. The tests share the data, so they have an
 * order.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RequestCostTest {

    /** In MiB. The removal of 10,000 keys takes about half of that. */
    private static final long PASS_MAX = 40;

    /** In MiB. One entry may read 64, but large values cost little for each byte. */
    private static final long PASS_OF_LARGE_VALUES_MAX = 160;

    /** In MiB. A message is parsed and authorized in one pass, and may have 128,000 operations. */
    private static final long PASS_OF_A_FULL_BATCH_MAX = 100;

    private static final int KEYS = 8 * Limits.ENTRY_KEYS_MAX;
    private static final int ROLES = 16;
    private static final int BATCH = 1_000;
    private static final int LEASE = 7;

    private static final String ALL = "start: 'k' end: 'l'";
    private static final String ALL_OF_ETCD = "key: 'k' range_end: 'l'";

    /** As many keys as one write may scan. */
    private static final String SOME = "start: 'k0' end: 'k1'";

    private static final String SOME_OF_ETCD = "key: 'k0' range_end: 'k1'";

    private NodeWithUsers node;
    private String secret;

    @BeforeAll
    void start(@TempDir Path directory) throws Throwable {
        node = new NodeWithUsers(directory, "--election-timeout=60s");
        secret = node.rootKey();
        call("Leases/Grant", "lease: %d ttl_ms: 3600000".formatted(LEASE));
        for (int from = 0; from < KEYS; from += BATCH) {
            int first = from;
            String lease = from < KEYS / 2 ? "lease: " + LEASE : "";
            IntFunction<String> put =
                    i -> "success { put { %s %s } }".formatted(key(first + i), lease);
            call("Kv/Pipeline", each(10, txn -> batched(each(100, i -> put.apply(100 * txn + i)))));
        }
    }

    @AfterAll
    void stop() {
        node.close();
    }

    private static String key(int number) {
        return "key: 'k%05d'".formatted(number);
    }

    private static String batched(String operations) {
        return "operations { txn { txn { " + operations + " } } }";
    }

    private static String each(int count, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(" "));
    }

    @Test
    @Order(1)
    void readsOfManyKeys() throws Throwable {
        check("Kv/Range", ALL + " content: RANGE_CONTENT_COUNT");
        check("Kv/Range", ALL);
        check("Kv/Range", ALL + " order: RANGE_ORDER_DESCENDING sort: RANGE_SORT_BY_MOD_REVISION");
        check("Kv/Range", ALL + " min_mod_revision: 1000000");
        check("etcdserverpb.KV/Range", ALL_OF_ETCD);
        check("etcdserverpb.KV/Range", ALL_OF_ETCD + " sort_order: DESCEND sort_target: MOD");
        check("etcdserverpb.Lease/LeaseTimeToLive", "keys: true ID: " + LEASE);
        check("etcdserverpb.Maintenance/HashKV", "");
        check("Digests/Compare", "");
        check("Keyspaces/Describe", "name: 'default'");
        check("Maintenance/TakeSnapshot", "");
    }

    @Test
    @Order(2)
    void watchesOfTheWholeHistory() throws Throwable {
        String none = " from_revision: 1 filters: NO_PUT progress_ms: 100";
        check("Watch/Watch", "range { " + ALL + " } from_revision: 1 previous: true");
        check("Watch/Watch", "range { " + ALL + " }" + none);
    }

    @Test
    @Order(3)
    void transactionsAndBatchesOfScans() throws Throwable {
        String count = "success { read { range { " + SOME + " } content: RANGE_CONTENT_COUNT } }";
        check("Kv/Txn", "txn { " + count + " }");
        check("Kv/MultiTxn", "parts { keyspace: 'default' txn { " + count + " } }");
        check(
                "etcdserverpb.KV/Txn",
                "success { request_range { count_only: true " + SOME_OF_ETCD + " } }");
        check("Kv/Pipeline", batched(count).repeat(40));
        String absent = "success { read { key: 'a' } }";
        String full = batched(absent.repeat(Limits.TXN_LIST_MAX)).repeat(BATCH);
        measure("a full batch", PASS_OF_A_FULL_BATCH_MAX, () -> call("Kv/Pipeline", full));
    }

    @Test
    @Order(4)
    void readsOverThousandsOfAdjacentGrants() throws Throwable {
        String grant =
                "grants { right: RIGHT_READ keyspace: 'default' start: 'g%04d' end: 'g%04d' }";
        for (int role = 0; role < ROLES; role++) {
            int first = 128 * role;
            String name = "name: 'r%d' ".formatted(role);
            call("Roles/Add", name);
            check("Roles/Grant", name + each(128, i -> grant.formatted(first + i, first + i + 1)));
        }
        check("Users/Add", "name: 'reader' " + each(ROLES, "roles: 'r%d'"::formatted));
        check("Roles/List", "");
        Message made = call("Users/CreateKey", "name: 'reader' key_name: 'key'").getFirst();
        secret = ((AccountsResponse) made).getApiKey();
        try {
            String read = "success { read { range { start: 'g0000' end: 'g2048' } } }";
            check("Kv/Txn", "txn { " + read.repeat(Limits.TXN_LIST_MAX) + " }");
        } finally {
            secret = node.rootKey();
        }
    }

    @Test
    @Order(5)
    void largeValues() throws Throwable {
        String value = " value: '" + "v".repeat(Limits.VALUE_BYTES_MAX - 100) + "'";
        int count = Limits.TXN_ENDED_BYTES_MAX / Limits.VALUE_BYTES_MAX;
        for (int i = 0; i < count; i++) check("Kv/Put", "key: 'v" + i + "'" + value);
        String compares =
                "compares { range { start: 'v' end: 'w' } relation: NOT_EQUAL value: 'x' }";
        String puts = each(count, "success { put { key: 'v%d' } }"::formatted);
        check("Kv/Range", "start: 'v' end: 'w' sort: RANGE_SORT_BY_VALUE");
        measure(
                "a transaction that reads and replaces all that it may",
                PASS_OF_LARGE_VALUES_MAX,
                () -> call("Kv/Txn", "txn { " + compares.repeat(3) + puts + " }"));
    }

    @Test
    @Order(6)
    void removalsOfManyKeys() throws Throwable {
        check("Kv/Delete", "return_previous: true range { start: 'k7' end: 'k8' }");
        check("etcdserverpb.KV/DeleteRange", "key: 'k4' range_end: 'l'");
        check("Leases/Revoke", "lease: " + LEASE);
        check("History/Compact", "revision: " + KEYS / 100);
    }

    /**
     * Most of these are refused, which must be cheap too. Some turn users off, so they are last.
     */
    @Test
    @Order(7)
    void aLargeMessageOfEveryMethod() throws Throwable {
        for (MethodDescriptor<?, ?> method :
                MethodSpecs.SERVICES.stream()
                        .flatMap(its -> its.getMethods().stream())
                        .sorted(Comparator.comparing(MethodDescriptor::getFullMethodName))
                        .toList()) {
            String name = method.getFullMethodName();
            Message request = filled(emptyRequest(method).toBuilder(), 1 << 20);
            measure(
                    name,
                    PASS_MAX,
                    () -> {
                        try {
                            send(method, request, Duration.ofSeconds(1));
                        } catch (StatusException refusedOrWaiting) {
                            // The next call shows that the node has dealt with it.
                        }
                    });
        }
    }

    /** Each list has as many small elements as fit into its share of the bytes. */
    private static Message filled(Message.Builder message, int bytes) {
        if (bytes < 4) return message.build();
        List<FieldDescriptor> fields = message.getDescriptorForType().getFields();
        for (FieldDescriptor field : fields) {
            if (field.isMapField() || field.getName().equals("context")) continue;
            if (!field.isRepeated()) {
                message.setField(field, value(message, field, bytes / (fields.size() + 1)));
                continue;
            }
            Object element = value(message, field, 16);
            for (int i = 0; i < bytes / fields.size() / 64; i++)
                message.addRepeatedField(field, element);
        }
        return message.build();
    }

    private static Object value(Message.Builder message, FieldDescriptor field, int bytes) {
        return switch (field.getJavaType()) {
            case MESSAGE -> filled(message.newBuilderForField(field), bytes);
            case BYTE_STRING ->
                    ByteString.copyFromUtf8("k".repeat(Math.min(bytes, Limits.KEY_BYTES_MAX / 2)));
            case STRING -> "name";
            case ENUM -> field.getEnumType().getValues().getLast();
            case INT -> 1;
            case LONG -> 1L;
            case BOOLEAN, FLOAT, DOUBLE -> field.getDefaultValue();
        };
    }

    private void check(String method, String request) throws Throwable {
        String what = method + " " + request.substring(0, Math.min(100, request.length()));
        measure(what, PASS_MAX, () -> call(method, request));
    }

    private void measure(String what, long max, Executable request) throws Throwable {
        try (var work = new LoopWork(node.eventLoop())) {
            request.execute();
            call("Kv/Get", "key: 'g0000'");
            long longest = work.longestPass();
            assertTrue(
                    longest <= max, () -> "a pass has allocated " + longest + " MiB for " + what);
        }
    }

    /** It must succeed. */
    private List<Message> call(String name, String request) throws Exception {
        MethodDescriptor<?, ?> method = method(name.contains(".") ? name : "quorate.v1." + name);
        Message.Builder builder = emptyRequest(method).toBuilder();
        TextFormat.merge(request, builder);
        List<Message> responses = send(method, builder.build(), Duration.ofMinutes(2));
        for (Message response : responses) {
            if (!(response instanceof PipelineResponse batch)) continue;
            for (PipelineResult result : batch.getResultsList())
                assertFalse(result.hasFailure(), result::toString);
        }
        return responses;
    }

    private static MethodDescriptor<?, ?> method(String fullName)
            throws ReflectiveOperationException {
        String[] names = fullName.substring(fullName.lastIndexOf('.') + 1).split("/", -1);
        String api = fullName.startsWith("quorate.") ? "io.quorate.v1." : "io.quorate.etcd.";
        Method getter =
                Class.forName(api + names[0] + "Grpc").getMethod("get" + names[1] + "Method");
        return (MethodDescriptor<?, ?>) getter.invoke(null);
    }

    /** A watch is read until it has passed the first writes. */
    private List<Message> send(MethodDescriptor<?, ?> method, Message request, Duration timeout)
            throws StatusException, InterruptedException {

        var options =
                CallOptions.DEFAULT
                        .withDeadlineAfter(timeout)
                        .withMaxInboundMessageSize(Integer.MAX_VALUE);
        var call = GrpcCalls.send(node.as(secret), method, request, options);
        List<Message> responses = new ArrayList<>();
        for (Object response = call.read(); response != null; response = call.read()) {
            responses.add((Message) response);
            if (response instanceof WatchResponse watched && watched.getThrough() >= KEYS / 100)
                break;
        }
        call.cancel("enough", null);
        return responses;
    }
}
