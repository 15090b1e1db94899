package io.quorate.deploy.operations;

import io.quorate.verify.History;
import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Operation;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;
import io.quorate.verify.Verdict;
import io.quorate.verify.causal.Access;
import io.quorate.verify.causal.CausalCheck;
import io.quorate.verify.linearizability.Linearizability;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** What the reads of a key may show, and the checker that judges it. */
enum ConsistencyModel {

    /**
     * Writes name no context, and the key is linearizable. That also holds where the last writer
     * wins, because each key has one writer, all nodes have one clock, and R and W are majorities.
     */
    REGISTER,

    /** Each write names the context of a read, and replaces exactly what that read showed. */
    SIBLINGS;

    static final int COPIES = 3;

    /** The register's value while its key does not exist, so that a delete is a write like any. */
    private static final String ABSENT = "(absent)";

    /** Judges all accesses of one key. */
    Verdict check(List<Access> accesses) {
        return switch (this) {
            case REGISTER -> Linearizability.check(history(accesses));
            case SIBLINGS ->
                    CausalCheck.of(accesses, COPIES).values().stream()
                            .reduce(new Verdict.Holds(0), Verdict::and);
        };
    }

    private static History history(List<Access> accesses) {
        String key = accesses.getFirst().key();
        List<Access> all = new ArrayList<>(accesses);
        all.add(new Access(Access.Kind.DELETE, key, 0, COPIES, 0, 1, "", List.of()));
        all.sort(Comparator.comparingLong(Access::begunNanos));
        List<Operation> operations = new ArrayList<>();
        for (Access access : all) operations.add(operation(operations.size(), access));
        return new History(operations);
    }

    private static Operation operation(int id, Access access) {
        Invocation invocation =
                switch (access.kind()) {
                    case GET -> new Invocation.Get(access.key(), Level.LINEARIZABLE);
                    case PUT -> new Invocation.Put(access.key(), access.value());
                    case DELETE -> new Invocation.Put(access.key(), ABSENT);
                };
        String shown = access.seen().isEmpty() ? ABSENT : String.join(" and ", access.seen());
        Response response =
                invocation.isRead() ? new Response.Found(shown, 0) : new Response.Stored();
        boolean isKnown = access.replicas() > 0;
        return new Operation(
                id,
                id,
                0,
                0,
                invocation,
                access.begunNanos(),
                isKnown ? access.endedNanos() : Operation.NEVER,
                access.begunNanos(),
                access.endedNanos(),
                isKnown ? new Outcome.Ok(response, 0) : new Outcome.Unknown());
    }
}
