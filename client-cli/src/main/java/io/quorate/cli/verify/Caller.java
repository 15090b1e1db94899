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
 * writes and its session reads form one session, whose next read goes to another member. Owned by
 * one thread.
 */
final class Caller {

    private final int number;
    private final Model model;
    private final KvClient writing;
    private final Members members;
    private final Store store;
    private final Recording recording;
    private final Draws draws;
    private Token token = Token.NONE;
    private long sequence;

    /**
     * @param number from 0; the history's number of this client, and one less than that of its
     *     session
     * @param writing sends the requests that only the leader serves
     * @param members sends the reads that any member serves
     */
    Caller(
            int number,
            Model model,
            KvClient writing,
            Members members,
            Store store,
            Recording recording,
            Draws draws) {
        this.number = number;
        this.model = model;
        this.writing = writing;
        this.members = members;
        this.store = store;
        this.recording = recording;
        this.draws = draws;
    }

    /** Sends the next request. */
    Outcome next() {
        Invocation invocation = draws.next();
        Outcome outcome =
                invocation
                        .readLevel()
                        .map(level -> read(invocation, level))
                        .orElseGet(() -> write(invocation));
        draws.saw(invocation, outcome);
        return outcome;
    }

    private Outcome write(Invocation invocation) {
        return model.includesSessions()
                ? inSession(writing, invocation)
                : alone(writing, invocation);
    }

    private Outcome read(Invocation invocation, Level level) {
        Members.Member member = members.pick(draws.below(members.size()), System.nanoTime());
        Outcome outcome =
                switch (level) {
                    case LINEARIZABLE -> alone(member.at(Consistency.LINEARIZABLE), invocation);
                    case EVENTUAL -> alone(member.at(Consistency.EVENTUAL), invocation);
                    case SESSION -> inSession(member.client(), invocation);
                };
        if (outcome instanceof Outcome.Fail) member.failed(System.nanoTime());
        return outcome;
    }

    private Outcome alone(Kv kv, Invocation invocation) {
        int id = recording.begin(number, invocation);
        return recording.end(id, store.take(kv, invocation));
    }

    private Outcome inSession(KvClient client, Invocation invocation) {
        var session = client.session(token);
        int id = recording.begin(number, number + 1L, ++sequence, invocation);
        Outcome outcome = store.take(session, invocation);
        token = session.token();
        return recording.end(id, outcome);
    }
}
