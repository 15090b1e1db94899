package io.quorate.cli.verify;

import io.quorate.client.Consistency;
import io.quorate.client.Kv;
import io.quorate.client.KvClient;
import io.quorate.client.Token;
import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Outcome;

/**
 * One client of a test run. It sends one request after the other and records the responses. Its
 * writes and its session reads form one session, whose reads go to random members. Owned by one
 * thread.
 */
final class WorkloadClient {

    private final int number;
    private final Model model;
    private final KvClient writing;
    private final MemberClients members;
    private final OperationExecutor executor;
    private final WorkloadRecorder recorder;
    private final OperationGenerator generator;
    private Token token = Token.NONE;
    private long sequence;

    /**
     * @param number from 0; the history's number of this client, and one less than that of its
     *     session
     * @param writing sends the requests that only the leader serves
     * @param members sends the reads that any member serves
     */
    WorkloadClient(
            int number,
            Model model,
            KvClient writing,
            MemberClients members,
            OperationExecutor executor,
            WorkloadRecorder recorder,
            OperationGenerator generator) {
        this.number = number;
        this.model = model;
        this.writing = writing;
        this.members = members;
        this.executor = executor;
        this.recorder = recorder;
        this.generator = generator;
    }

    /** Sends the next request. */
    Outcome next() {
        Invocation invocation = generator.next();
        Outcome outcome =
                invocation
                        .readLevel()
                        .map(level -> read(invocation, level))
                        .orElseGet(() -> write(invocation));
        generator.record(invocation, outcome);
        return outcome;
    }

    private Outcome write(Invocation invocation) {
        return model.includesSessions()
                ? inSession(writing, invocation)
                : withoutSession(writing, invocation);
    }

    private Outcome read(Invocation invocation, Level level) {
        MemberClients.Member member =
                members.pick(generator.below(members.size()), System.nanoTime());
        Outcome outcome =
                switch (level) {
                    case LINEARIZABLE ->
                            withoutSession(member.at(Consistency.LINEARIZABLE), invocation);
                    case EVENTUAL -> withoutSession(member.at(Consistency.EVENTUAL), invocation);
                    case SESSION -> inSession(member.client(), invocation);
                };
        if (outcome instanceof Outcome.Fail) member.failed(System.nanoTime());
        return outcome;
    }

    private Outcome withoutSession(Kv kv, Invocation invocation) {
        int id = recorder.begin(number, invocation);
        return recorder.end(id, executor.execute(kv, invocation));
    }

    private Outcome inSession(KvClient client, Invocation invocation) {
        var session = client.session(token);
        int id = recorder.begin(number, number + 1L, ++sequence, invocation);
        Outcome outcome = executor.execute(session, invocation);
        token = session.token();
        return recorder.end(id, outcome);
    }
}
