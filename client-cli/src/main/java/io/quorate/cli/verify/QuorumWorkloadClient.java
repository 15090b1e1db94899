package io.quorate.cli.verify;

import io.quorate.client.Bytes;
import io.quorate.client.Header;
import io.quorate.client.KeyContext;
import io.quorate.client.Kv;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Session;
import io.quorate.client.Siblings;
import io.quorate.client.Token;
import io.quorate.client.core.Reason;
import io.quorate.verify.causal.Access;

import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * One client of a {@link QuorumWorkloadRun}. Each request goes to a random member, with a random
 * read or write quorum size (R or W).
 */
final class QuorumWorkloadClient {

    private final int number;
    private final int session;
    private final int copies;
    private final MemberClients members;
    private final RandomGenerator random;
    private final AccessRecorder recorder;
    private Token token = Token.NONE;
    private long puts;

    /**
     * Creates a client. Clients are numbered from 1. Odd-numbered clients use a {@link Session},
     * which gives them consistency guarantees such as read-your-writes and monotonic reads.
     */
    QuorumWorkloadClient(
            int number,
            int copies,
            MemberClients members,
            RandomGenerator random,
            AccessRecorder recorder) {
        this.number = number;
        this.session = number % 2 == 1 ? number : 0;
        this.copies = copies;
        this.members = members;
        this.random = random;
        this.recorder = recorder;
    }

    /**
     * A key's values as this client last saw them, with their causal context. A write that passes
     * this context replaces those values.
     */
    private record Known(String key, List<String> values, KeyContext context) {}

    /** Reads a key, writes it, or both. Throws a {@link KvException} if a request failed. */
    void work(String key) {
        switch (random.nextInt(10)) {
            case 0 -> put(new Known(key, List.of(), KeyContext.NONE));
            case 1 -> delete(get(key));
            case 2 -> put(put(get(key)));
            case 3, 4, 5 -> put(get(key));
            default -> get(key);
        }
    }

    /**
     * Runs one operation on a counter or set in the given keyspace, without using this client's
     * session. Throws {@code KvException} if the operation fails.
     */
    void work(String keyspace, DataTypeWorkload workload) {
        int replicas = 1 + random.nextInt(copies);
        atAnyMember(
                replicas,
                client -> workload.work(client.keyspace(keyspace), replicas, random),
                Function.identity());
    }

    private Known get(String key) {
        int r = 1 + random.nextInt(copies);
        long begun = System.nanoTime();
        Siblings found = send(r, store -> store.siblings(Bytes.utf8(key)), Siblings::header);
        List<String> values = AccessRecorder.values(found);
        recorder.addRead(key, session, r, begun, values);
        return new Known(key, values, found.context());
    }

    private Known put(Known old) {
        String value = number + "-" + ++puts;
        Bytes key = Bytes.utf8(old.key());
        Function<Kv, Header> put =
                store -> store.put(key, Bytes.utf8(value), old.context()).header();
        return new Known(
                old.key(), List.of(value), write(Access.Kind.PUT, old, value, put).context());
    }

    private void delete(Known old) {
        Bytes key = Bytes.utf8(old.key());
        write(Access.Kind.DELETE, old, "", store -> store.delete(key, old.context()).header());
    }

    private Header write(Access.Kind kind, Known old, String value, Function<Kv, Header> call) {
        int w = 1 + random.nextInt(copies);
        Supplier<Header> sent = () -> send(w, call, Function.identity());
        return recorder.write(kind, old.key(), session, w, value, old.values(), sent);
    }

    private <T> T send(int replicas, Function<Kv, T> call, Function<T, Header> header) {
        return atAnyMember(replicas, client -> inSession(client, call), header);
    }

    private <T> T inSession(KvClient client, Function<Kv, T> call) {
        Session continued = client.session(token);
        try {
            return call.apply(session == 0 ? client : continued);
        } finally {
            token = continued.token();
        }
    }

    private <T> T atAnyMember(
            int replicas, Function<KvClient, T> call, Function<T, Header> header) {
        MemberClients.Member member = members.pick(random.nextInt(members.size()));
        KvClient asked = member.client();
        try {
            T response = call.apply(QuorumWorkloadRun.withQuorum(replicas, asked));
            member.onResponse(asked, header.apply(response).node());
            return response;
        } catch (KvException why) {
            if (why.reason() == Reason.UNREACHABLE) member.failed();
            throw why;
        }
    }
}
