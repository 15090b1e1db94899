package io.quorate.deploy;

import com.google.protobuf.Message;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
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

    private static final int UNDER_WAY_MAX = 128;

    /** Calls that each of many clients has under way, as long as there is capacity for their bytes. */
    private static final int CALLS_A_CLIENT = 20;

    /** What requests that are under way may take of this process, apart from a surge. */
    private static final int KIB_MAX = 300 << 10;

    private static final int LAST_MAX = 40;
    private static final int TEXT_MAX = 400;
    private static final int ANSWERS_MAX = 1_000;

    /** Calls that wait or watch end by this. */
    private static final long DEADLINE_MS = 3_000;

    /** Long enough for a member to read or refuse all puts of a surge. */
    private static final long SURGE_DEADLINE_MS = 60_000;

    private final List<MethodDescriptor<?, ?>> methods = ServedMethods.all();
    private final Connections connections;
    private final RandomGenerator random;
    private final RandomMessages messages;
    private final int callsMax;
    private final Semaphore room;
    private final Semaphore kib = new Semaphore(KIB_MAX);
    private final Map<String, Long> ends = new TreeMap<>();
    private final ArrayDeque<String> last = new ArrayDeque<>();
    private final List<String> untyped = new ArrayList<>();
    private final Map<String, Integer> routes = new TreeMap<>();
    private long done;
    private long made;

    /** A few callers, who ask for random things and wait for the answers. */
    RandomCalls(String endpoints, RandomGenerator random) {
        this(random, UNDER_WAY_MAX, List.of(endpoints.split(",")));
    }

    /** So many clients, each with a connection of its own and many calls under way. */
    RandomCalls(String endpoints, RandomGenerator random, int clients) {
        this(random, clients * CALLS_A_CLIENT, each(List.of(endpoints.split(",")), clients));
    }

    private RandomCalls(RandomGenerator random, int callsMax, List<String> addresses) {
        this.random = random;
        this.messages = new RandomMessages(random);
        this.callsMax = callsMax;
        this.room = new Semaphore(callsMax);
        this.connections = new Connections(addresses);
    }

    private static List<String> each(List<String> endpoints, int clients) {
        return IntStream.range(0, clients)
                .mapToObj(client -> endpoints.get(client % endpoints.size()))
                .toList();
    }

    /** Makes so many random calls, and waits for the end of all. */
    void make(int calls) {
        for (int i = 0; i < calls; i++) {
            Ask ask = any();
            note(ask);
            call(ask, DEADLINE_MS, ANSWERS_MAX);
        }
        awaitEnds();
    }

    /**
     * Begins so many calls, each as soon as there is capacity for it. Half of them are large, most are
     * given up early, and some read no answer.
     */
    void begin(int calls) {
        for (int i = 0; i < calls; i++) {
            Ask ask = random.nextBoolean() ? any() : LargeRequests.any(random);
            int answers = random.nextInt(10) == 0 ? 0 : ANSWERS_MAX;
            call(ask, random.nextLong(DEADLINE_MS / 50, DEADLINE_MS), answers);
        }
    }

    /** The clients of one member send it so many puts of 1 MiB, all at the same moment. */
    void surge(String member, int puts) {
        List<ManagedChannel> clients = connections.to(member);
        room.acquireUninterruptibly(puts);
        made += puts;
        connections.atOnce(
                () -> {
                    for (int i = 0; i < puts; i++) {
                        Ask ask = LargeRequests.largestPut(random);
                        var listener = new Listener(ask, 0);
                        send(clients.get(i % clients.size()), listener, SURGE_DEADLINE_MS, 1);
                    }
                });
    }

    /** Waits until no call is under way. */
    void awaitEnds() {
        room.acquireUninterruptibly(callsMax);
        room.release(callsMax);
    }

    private Ask any() {
        MethodDescriptor<?, ?> method = methods.get(random.nextInt(methods.size()));
        int count = method.getType().clientSendsOneMessage() ? 1 : random.nextInt(4);
        List<Message> requests = new ArrayList<>();
        for (int i = 0; i < count; i++) requests.add(request(method));
        return new Ask(method, requests);
    }

    private void call(Ask ask, long deadlineMs, int answers) {
        kib.acquireUninterruptibly(ask.kibibytes());
        room.acquireUninterruptibly();
        made++;
        send(connections.any(random), new Listener(ask, ask.kibibytes()), deadlineMs, answers);
    }

    @SuppressWarnings("unchecked") // what is asked is of the method's type
    private void send(ManagedChannel to, Listener listener, long deadlineMs, int answers) {
        Ask ask = listener.ask;
        var options = CallOptions.DEFAULT.withDeadlineAfter(deadlineMs, TimeUnit.MILLISECONDS);
        var call = (ClientCall<Message, Message>) to.newCall(ask.method(), options);
        call.start(listener, headers(ask));
        if (answers > 0) call.request(answers);
        ask.requests().forEach(call::sendMessage);
        call.halfClose();
    }

    /** Most calls go to the group of the keyspace that they name, and some to another one. */
    private synchronized Metadata headers(Ask ask) {
        var headers = new Metadata();
        if (random.nextInt(8) == 0) {
            GroupHeader.addTo(headers, random.nextInt(-1, 8));
        } else {
            ask.requests().stream()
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

    private synchronized void note(Ask ask) {
        for (Message request : ask.requests()) {
            String text = request.toString();
            String said = text.substring(0, Math.min(TEXT_MAX, text.length()));
            last.add(ask.method().getFullMethodName() + " " + said.replaceAll("\\s+", " "));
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

    private synchronized void answered(Message answer) {
        messages.remember(answer);
        if (answer instanceof KeyspaceResponse about) {
            routes.put(about.getKeyspace().getName(), Math.max(1, about.getKeyspace().getGroup()));
        }
    }

    /** How calls ended, by their codes. */
    synchronized String tally() {
        return made + " calls: " + ends;
    }

    private synchronized void ended(Ask ask, Status status, Metadata trailers) {
        room.release();
        ends.merge(status.getCode().name(), 1L, Long::sum);
        if (status.isOk()) done++;
        else if (!isOfTransport(ask, status) && !isTyped(status, trailers))
            untyped.add(ask + ": " + status);
    }

    /**
     * The call's own time was over, or a message had more bytes than a frame may. For the latter
     * gRPC resets a stream that has begun to answer.
     */
    private static boolean isOfTransport(Ask ask, Status status) {
        if (status.getCode() == Status.Code.CANCELLED) return ask.exceedsAFrame();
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

        private final Ask ask;
        private final int kibTaken;

        Listener(Ask ask, int kibTaken) {
            this.ask = ask;
            this.kibTaken = kibTaken;
        }

        @Override
        public void onMessage(Message answer) {
            answered(answer);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            kib.release(kibTaken);
            ended(ask, status, trailers);
        }
    }
}
