package io.quorate.deploy.overload;

import com.google.protobuf.Message;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.quorate.deploy.harness.ServedMethods;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.KeyspaceResponse;
import io.quorate.wire.GroupHeader;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Calls of all methods with random messages, some at a time. */
final class RandomCalls implements AutoCloseable {

    private static final int IN_FLIGHT_MAX = 128;

    /**
     * Calls that each of many clients has under way, as long as there is capacity for their bytes.
     */
    private static final int CALLS_PER_CLIENT = 20;

    /** What requests that are under way may take of this process, apart from a surge. */
    private static final int KIB_MAX = 300 << 10;

    private static final int LAST_MAX = 40;
    private static final int TEXT_MAX = 400;
    private static final int RESPONSES_MAX = 1_000;

    /** Calls that wait or watch end by this. */
    private static final long DEADLINE_MS = 3_000;

    /** Long enough for a member to read or refuse all puts of a surge. */
    private static final long SURGE_DEADLINE_MS = 60_000;

    private final List<MethodDescriptor<?, ?>> methods = ServedMethods.all();
    private final ClientConnections connections;
    private final RandomGenerator random;
    private final RandomMessages messages;
    private final int callsMax;
    private final Semaphore permits;
    private final Semaphore kib = new Semaphore(KIB_MAX);
    private final Map<String, Long> outcomes = new TreeMap<>();
    private final ArrayDeque<String> last = new ArrayDeque<>();
    private final List<String> untyped = new ArrayList<>();
    private final Map<String, Integer> routes = new TreeMap<>();
    private long done;
    private long made;

    /** A few callers, who ask for random things and wait for the answers. */
    RandomCalls(String endpoints, RandomGenerator random) {
        this(random, IN_FLIGHT_MAX, List.of(endpoints.split(",")));
    }

    /** So many clients, each with a connection of its own and many calls under way. */
    RandomCalls(String endpoints, RandomGenerator random, int clients) {
        this(random, clients * CALLS_PER_CLIENT, each(List.of(endpoints.split(",")), clients));
    }

    private RandomCalls(RandomGenerator random, int callsMax, List<String> addresses) {
        this.random = random;
        this.messages = new RandomMessages(random);
        this.callsMax = callsMax;
        this.permits = new Semaphore(callsMax);
        this.connections = new ClientConnections(addresses);
    }

    private static List<String> each(List<String> endpoints, int clients) {
        return IntStream.range(0, clients)
                .mapToObj(client -> endpoints.get(client % endpoints.size()))
                .toList();
    }

    /** Makes so many random calls, and waits for the end of all. */
    void make(int calls) {
        for (int i = 0; i < calls; i++) {
            CallSpec spec = any();
            note(spec);
            call(spec, DEADLINE_MS, RESPONSES_MAX);
        }
        awaitAll();
    }

    /**
     * Begins so many calls, each as soon as there is capacity for it. Half of them are large, most
     * are given up early, and some read no answer.
     */
    void begin(int calls) {
        for (int i = 0; i < calls; i++) {
            CallSpec spec = random.nextBoolean() ? any() : LargeRequests.any(random);
            int responses = random.nextInt(10) == 0 ? 0 : RESPONSES_MAX;
            call(spec, random.nextLong(DEADLINE_MS / 50, DEADLINE_MS), responses);
        }
    }

    /** The clients of one member send it so many puts of 1 MiB, all at the same moment. */
    void surge(String member, int puts) {
        List<ManagedChannel> clients = connections.to(member);
        permits.acquireUninterruptibly(puts);
        made += puts;
        connections.atOnce(() -> {
            for (int i = 0; i < puts; i++) {
                CallSpec spec = LargeRequests.largestPut(random);
                var listener = new Listener(spec, 0);
                send(clients.get(i % clients.size()), listener, SURGE_DEADLINE_MS, 1);
            }
        });
    }

    /** Waits until no call is under way. */
    void awaitAll() {
        permits.acquireUninterruptibly(callsMax);
        permits.release(callsMax);
    }

    private CallSpec any() {
        MethodDescriptor<?, ?> method = methods.get(random.nextInt(methods.size()));
        int count = method.getType().clientSendsOneMessage() ? 1 : random.nextInt(4);
        List<Message> requests = new ArrayList<>();
        for (int i = 0; i < count; i++) requests.add(request(method));
        return new CallSpec(method, requests);
    }

    private void call(CallSpec spec, long deadlineMs, int responses) {
        kib.acquireUninterruptibly(spec.kibibytes());
        permits.acquireUninterruptibly();
        made++;
        send(connections.any(random), new Listener(spec, spec.kibibytes()), deadlineMs, responses);
    }

    @SuppressWarnings("unchecked") // what is asked is of the method's type
    private void send(ManagedChannel to, Listener listener, long deadlineMs, int responses) {
        CallSpec spec = listener.spec;
        var options = CallOptions.DEFAULT.withDeadlineAfter(deadlineMs, TimeUnit.MILLISECONDS);
        var call = (ClientCall<Message, Message>) to.newCall(spec.method(), options);
        call.start(listener, headers(spec));
        if (responses > 0) call.request(responses);
        spec.requests().forEach(call::sendMessage);
        call.halfClose();
    }

    /** Most calls go to the group of the keyspace that they name, and some to another one. */
    private synchronized Metadata headers(CallSpec spec) {
        var headers = new Metadata();
        if (random.nextInt(8) == 0) {
            GroupHeader.addTo(headers, random.nextInt(-1, 8));
        } else {
            spec.requests().stream()
                    .flatMap(RandomCalls::texts)
                    .filter(routes::containsKey)
                    .findFirst()
                    .ifPresent(name -> GroupHeader.addTo(headers, routes.get(name)));
        }
        return headers;
    }

    private static Stream<String> texts(Object part) {
        return switch (part) {
            case String text -> Stream.of(text);
            case Message message ->
                    message.getAllFields().values().stream().flatMap(RandomCalls::texts);
            case List<?> repeated -> repeated.stream().limit(1).flatMap(RandomCalls::texts);
            default -> Stream.empty();
        };
    }

    private synchronized Message request(MethodDescriptor<?, ?> method) {
        var marshaller = (PrototypeMarshaller<?>) method.getRequestMarshaller();
        return messages.like((Message) marshaller.getMessagePrototype());
    }

    private synchronized void note(CallSpec spec) {
        for (Message request : spec.requests()) {
            String text = request.toString();
            String said = text.substring(0, Math.min(TEXT_MAX, text.length()));
            last.add(spec.method().getFullMethodName() + " " + said.replaceAll("\\s+", " "));
            if (last.size() > LAST_MAX) last.poll();
        }
    }

    /** The last requests. */
    synchronized String last() {
        return String.join("\n", last);
    }

    /** How many calls succeeded. */
    synchronized long done() {
        return done;
    }

    /** How many calls were made. */
    long made() {
        return made;
    }

    /** The refusals that did not say what became of the operation. */
    synchronized List<String> untyped() {
        return List.copyOf(untyped);
    }

    private synchronized void onResponse(Message response) {
        messages.remember(response);
        if (response instanceof KeyspaceResponse about) {
            routes.put(about.getKeyspace().getName(), Math.max(1, about.getKeyspace().getGroup()));
        }
    }

    /** How calls ended, by their codes. */
    synchronized String summary() {
        return made + " calls: " + outcomes;
    }

    private synchronized void ended(CallSpec spec, Status status, Metadata trailers) {
        permits.release();
        outcomes.merge(status.getCode().name(), 1L, Long::sum);
        if (status.isOk()) done++;
        else if (!isTransportError(spec, status) && !isTyped(status, trailers))
            untyped.add(spec + ": " + status);
    }

    /**
     * The call's own time was over, or a message had more bytes than a frame may. For the latter
     * gRPC resets a stream that has begun to answer.
     */
    private static boolean isTransportError(CallSpec spec, Status status) {
        if (status.getCode() == Status.Code.CANCELLED) return spec.exceedsAFrame();
        boolean isTooLarge =
                status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                        && status.getDescription().contains("exceeds maximum size");
        return status.getCode() == Status.Code.DEADLINE_EXCEEDED || isTooLarge;
    }

    private static boolean isTyped(Status status, Metadata trailers) {
        var rpc = StatusProto.fromStatusAndTrailers(status, trailers);
        return rpc.getDetailsList().stream().anyMatch(detail -> detail.is(ErrorDetail.class));
    }

    @Override
    public void close() {
        connections.close();
    }

    private final class Listener extends ClientCall.Listener<Message> {

        private final CallSpec spec;
        private final int kibTaken;

        Listener(CallSpec spec, int kibTaken) {
            this.spec = spec;
            this.kibTaken = kibTaken;
        }

        @Override
        public void onMessage(Message response) {
            onResponse(response);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            kib.release(kibTaken);
            ended(spec, status, trailers);
        }
    }
}
