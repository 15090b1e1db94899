package io.quorate.cli.verify;

import static java.lang.System.nanoTime;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.quorate.client.Bytes;
import io.quorate.client.DoneException;
import io.quorate.client.Header;
import io.quorate.client.Kv;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.RangeQuery;
import io.quorate.client.Siblings;
import io.quorate.verify.causal.Access;
import io.quorate.verify.causal.Access.Kind;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Records the calls to one quorum (Dynamo-style) keyspace and their results. The checkers of causal
 * consistency analyze this record, called the history. Thread-safe.
 */
final class AccessRecorder {

    private final List<Access> history = Collections.synchronizedList(new ArrayList<>());

    List<Access> history() {
        return List.copyOf(history);
    }

    int size() {
        return history.size();
    }

    /** Whether any put was acknowledged. */
    boolean hasWritten() {
        return history().stream()
                .anyMatch(access -> access.kind() == Kind.PUT && access.replicas() > 0);
    }

    /** Records a read that has just ended. {@code r} is the read's quorum size. */
    void addRead(String key, int session, int r, long begunNanos, List<String> values) {
        history.add(new Access(Kind.GET, key, session, r, begunNanos, nanoTime(), "", values));
    }

    /**
     * Runs a write, and records it for the consistency checkers. A write that definitely had no
     * effect is not recorded. {@link Access} describes the recorded parameters.
     *
     * @param w the write quorum that the write uses
     * @param call sends the write
     */
    Header write(
            Kind kind,
            String key,
            int session,
            int w,
            String value,
            List<String> seen,
            Supplier<Header> call) {
        long begun = nanoTime();
        try {
            Header done = call.get();
            history.add(new Access(kind, key, session, w, begun, nanoTime(), value, seen));
            return done;
        } catch (OutcomeUnknownException | DoneException unsure) {
            history.add(new Access(kind, key, session, 0, begun, nanoTime(), value, seen));
            throw unsure;
        }
    }

    /** Reads the values of all keys with a prefix, without recording the read. */
    static Map<String, List<String>> readAll(Kv store, String prefix) {
        return store.range(RangeQuery.prefix(Bytes.utf8(prefix))).kvs().stream()
                .collect(
                        groupingBy(
                                kv -> text(kv.key()), mapping(kv -> text(kv.value()), toList())));
    }

    static List<String> values(Siblings found) {
        return found.values().stream().map(AccessRecorder::text).toList();
    }

    private static String text(Bytes bytes) {
        return bytes.text().orElseGet(bytes::toString);
    }
}
