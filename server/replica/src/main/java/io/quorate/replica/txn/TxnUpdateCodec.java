package io.quorate.replica.txn;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.OpenTxns;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.OutcomeCodec;
import io.quorate.core.command.Termination;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.txn.TxnTable;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Encodes a {@link TxnUpdate}: its fields in order, with outcomes and steps as the log has them.
 */
public final class TxnUpdateCodec {

    /** The kinds of votes. New ones go at the end. */
    private enum Kind {
        YES,
        NO,
        FINISHED
    }

    private TxnUpdateCodec() {}

    public static Bytes encode(TxnUpdate update) {
        var to = new RowWriter(update.bytes());
        TxnView view = update.view();
        to.varint(update.source().value()).optional(update.leader(), to::node);
        to.varint(view.index()).varint(view.clusterVersion()).varint(view.rightsVersion());
        to.map(view.votes(), (number, vote) -> write(to.varint(number), vote));
        view.released().write(to);
        view.open().write(to);
        to.optional(
                update.request(),
                its -> to.list(its.steps(), to::sized).list(its.results(), to::varint));
        to.map(
                update.results(),
                (number, its) ->
                        to.varint(number)
                                .list(its.outcomes(), outcome -> OutcomeCodec.write(to, outcome))
                                .varint(its.bytes()));
        // Only a cluster of version 10 has terminations, so an older member never gets this field.
        if (!view.terminations().isEmpty())
            to.map(view.terminations(), (group, its) -> its.write(to.varint(group.value())));
        return to.done();
    }

    private static void write(RowWriter to, Vote vote) {
        switch (vote) {
            case Vote.Yes(int resultBytes) -> to.choice(Kind.YES).varint(resultBytes);
            case Vote.No(Outcome response) -> OutcomeCodec.write(to.choice(Kind.NO), response);
            case Vote.Finished(long revision) -> to.choice(Kind.FINISHED).varint(revision);
        }
    }

    /** Decodes an update; empty if the bytes are malformed. The result shares the input's array. */
    public static Optional<TxnUpdate> decode(Bytes bytes) {
        return RowReader.untrusted(bytes, TxnUpdateCodec::update);
    }

    private static TxnUpdate update(RowReader from) {
        var source = new GroupId(from.intVarint());
        Optional<NodeId> leader = from.optional(from::node);
        long index = from.varint();
        int clusterVersion = from.intVarint();
        long rightsVersion = from.varint();
        SortedMap<Long, Vote> votes = from.map(from::varint, () -> vote(from));
        OpenTxns released = OpenTxns.read(from);
        OpenTxns open = OpenTxns.read(from);
        Optional<TxnUpdate.Request> request =
                from.optional(() ->
                        new TxnUpdate.Request(
                                from.list(from::sized), new TreeSet<>(from.list(from::varint))));
        SortedMap<Long, TxnTable.Results> results =
                from.map(
                        from::varint,
                        () -> new TxnTable.Results(OutcomeCodec.readAll(from), from.intVarint()));
        SortedMap<GroupId, Termination> terminations =
                from.isAtEnd()
                        ? new TreeMap<>()
                        : from.map(
                                () -> new GroupId(from.intVarint()), () -> Termination.read(from));
        var view =
                new TxnView(
                        index, clusterVersion, rightsVersion, votes, released, open, terminations);
        return new TxnUpdate(source, leader, view, request, results);
    }

    private static Vote vote(RowReader from) {
        return switch (from.choice(Kind.values())) {
            case YES -> new Vote.Yes(from.intVarint());
            case NO -> new Vote.No(OutcomeCodec.read(from));
            case FINISHED -> new Vote.Finished(from.varint());
        };
    }
}
