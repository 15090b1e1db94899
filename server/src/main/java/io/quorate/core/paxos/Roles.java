package io.quorate.core.paxos;

import io.quorate.core.engine.Incarnations;
import io.quorate.core.engine.Recovered;

/** The parts of a node that outlive every ballot. */
record Roles(
        Seat seat,
        StableStorage storage,
        Loyalty loyalty,
        Acceptor acceptor,
        Learner learner,
        Bookmark bookmark,
        Delivery delivery,
        Mending mending,
        Incarnations incarnations) {

    static Roles recover(Seat seat, Recovered recovered) {
        var storage = new StableStorage(seat);
        var loyalty = new Loyalty(seat, recovered.promise().quietNanos());
        var acceptor = new Acceptor(storage, loyalty, recovered);
        var learner = new Learner(seat, storage, acceptor.open, recovered);
        var bookmark = new Bookmark(seat, storage, learner);
        var delivery = new Delivery(seat, learner, recovered.base());
        var mending = new Mending(seat, storage, bookmark, recovered);
        return new Roles(
                seat,
                storage,
                loyalty,
                acceptor,
                learner,
                bookmark,
                delivery,
                mending,
                new Incarnations());
    }

    /** Called once, when the time is known. */
    void start() {
        loyalty.start();
        acceptor.start();
        bookmark.start();
        mending.start();
    }

    /** Whether the disk or the state machine lags so far that the node takes no more values. */
    boolean isCongested() {
        return delivery.isBehind()
                || storage.backlogBytes() > seat.withinShare(seat.bounds.windowBytesMax());
    }
}
