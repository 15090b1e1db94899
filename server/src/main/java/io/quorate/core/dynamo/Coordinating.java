package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Coordinates writes (Dynamo, section 4.5): admits one, gives it a dot, fsyncs it, and only then
 * sends its row to the other replicas. If the disk takes too long, the row goes out unsynced, and
 * the others' copies make up W. Otherwise one hung disk would fail all writes that it had taken.
 */
final class Coordinating {

    /** What a waiting write is taken to cost besides its message. This also bounds their number. */
    private static final int WAITING_BYTES = 8 << 10;

    /** A write waits for this disk for half of its time, within these bounds. */
    private static final long DISK_WAIT_NANOS_MIN = 100_000_000;

    private static final long DISK_WAIT_NANOS_MAX = 500_000_000;

    private record Unforced(
            long number,
            Message.Coordinate write,
            Writing.Written written,
            Errand errand,
            Agenda.Timer slowDisk) {}

    private record Waiting(Message.Coordinate write, Errand errand, Agenda.Timer patience) {}

    private final Site site;
    private final Writing writing;
    private final Lives lives;
    private final Spreading spreading;
    private final Comparing comparing;
    private final Shutdown shutdown;
    private final List<Waiting> waiting = new ArrayList<>();

    /** The writes that have a dot and are not sent yet, oldest first. */
    private final Queue<Unforced> unforced = new ArrayDeque<>();

    private long writes;
    private boolean isDiskStalled;

    Coordinating(
            Site site,
            Writing writing,
            Lives lives,
            Spreading spreading,
            Comparing comparing,
            Shutdown shutdown) {
        this.site = site;
        this.writing = writing;
        this.lives = lives;
        this.spreading = spreading;
        this.comparing = comparing;
        this.shutdown = shutdown;
    }

    void learn(RingInput.DiskStall disk) {
        isDiskStalled = disk.isStalled();
    }

    void take(NodeId from, Message.Coordinate write) {
        long timeout = Math.min(write.timeoutNanos(), Calls.TIMEOUT_NANOS_MAX);
        long left = from.equals(site.self) ? timeout : site.nanosLeftOf(timeout);
        Consumer<Reply> answer =
                reply -> {
                    shutdown.writeEnds();
                    if (reply instanceof Reply.Done) shutdown.answered(from);
                    site.send(from, new Message.Coordinated(write.id(), (Reply.OfWrite) reply));
                };
        shutdown.writeBegins();
        admit(
                write,
                new Errand(
                        write.w(),
                        site.agenda.nowNanos() + left,
                        write.session(),
                        write.sessionWaitNanos(),
                        answer));
    }

    private void admit(Message.Coordinate write, Errand errand) {
        Optional<Reply.Refused> obstacle = obstacle(write);
        if (obstacle.isPresent()) errand.end(obstacle.get());
        else if (errand.nanosLeft(site.agenda) == 0) errand.end(Refusals.EXPIRED);
        else if (isBehind(write)) await(new Waiting(write, errand, site.agenda.timer()));
        else write(write, errand);
    }

    private Optional<Reply.Refused> obstacle(Message.Coordinate write) {
        if (!site.is(Condition.SERVING) || shutdown.isBegun())
            return Optional.of(Refusals.NOT_SERVING);
        if (isDiskStalled) return Optional.of(Refusals.DISK_STALLED);
        if (write.value().isPresent() ? !site.hasRoom() : !site.hasRoomForDeletes())
            return Optional.of(Refusals.NO_SPACE);
        if (site.draft.isCongested() || site.holdsTooMuch())
            return Optional.of(Refusals.OVERLOADED);
        int available = site.neighbours.alive(site.ring().replicas()).size();
        if (write.counting() == Call.Counting.SLOPPY) available += spreading.hintKeepers().size();
        if (available < write.w()) return Optional.of(Refusals.tooFew(available, write.w()));
        boolean isLost = site.draft.clock().hasLost(write.session().demandOfWrite());
        return isLost ? Optional.of(Refusals.LOST) : Optional.empty();
    }

    private boolean isBehind(Message.Coordinate write) {
        return !site.draft.clock().seen().covers(write.session().demandOfWrite());
    }

    private void await(Waiting one) {
        waiting.add(one);
        site.hold(WAITING_BYTES + one.write.bytes());
        one.patience.set(
                one.errand.sessionNanosLeft(site.agenda),
                () -> {
                    release(one);
                    one.errand.end(Refusals.BEHIND);
                });
        comparing.hurry();
    }

    private void release(Waiting one) {
        waiting.remove(one);
        site.hold(-WAITING_BYTES - one.write.bytes());
        one.patience.cancel();
    }

    /** Goes on with the writes whose demands the clock now covers. */
    void clockGrew() {
        for (Waiting one : List.copyOf(waiting)) {
            if (isBehind(one.write)) continue;
            release(one);
            site.agenda.soon(() -> admit(one.write, one.errand));
        }
    }

    private void write(Message.Coordinate write, Errand errand) {
        Optional<Writing.Written> drafted = writing.draft(write);
        if (drafted.isEmpty()) errand.end(Refusals.SIBLINGS_FULL);
        else awaitDisk(new Unforced(++writes, write, drafted.get(), errand, site.agenda.timer()));
    }

    private void awaitDisk(Unforced one) {
        unforced.add(one);
        site.draft.onceKept(() -> spreadUpTo(one, List.of(site.self)));
        one.slowDisk.set(
                Math.clamp(
                        one.errand.nanosLeft(site.agenda) / 2,
                        DISK_WAIT_NANOS_MIN,
                        DISK_WAIT_NANOS_MAX),
                () -> spreadUnforced(one));
    }

    private void spreadUnforced(Unforced one) {
        if (lives.outlastsACrash(unforced.element().written.dot())
                && lives.outlastsACrash(one.written.dot())) {
            spreadUpTo(one, List.of());
        } else if (one.errand.nanosLeft(site.agenda) > 0) {
            one.slowDisk.set(DISK_WAIT_NANOS_MIN, () -> spreadUnforced(one));
        }
    }

    /** Earlier writes go first, because a row's context covers their dots. */
    private void spreadUpTo(Unforced last, List<NodeId> have) {

        while (!unforced.isEmpty() && unforced.element().number <= last.number) {
            Unforced one = unforced.remove();
            one.slowDisk.cancel();
            spread(one.write, one.written, one.errand, have);
        }
    }

    private void spread(
            Message.Coordinate write, Writing.Written written, Errand errand, List<NodeId> have) {
        var goal = new Spreading.Goal(write.w(), write.counting(), errand.nanosLeft(site.agenda));
        spreading.write(
                write.key(),
                written.row(),
                written.dot(),
                have,
                goal,
                copies -> errand.end(reply(write, written, copies)));
    }

    private Reply reply(
            Message.Coordinate write, Writing.Written written, Spreading.Copies copies) {
        var receipt =
                new Reply.Receipt(
                        written.dot(),
                        site.seal.close(write.key(), written.context()),
                        written.superseded(),
                        written.row().values().size(),
                        copies.replicas(),
                        copies.hints());
        if (copies.areEnough())
            return new Reply.Done(receipt, after(write.session(), written.dot()));
        String why =
                "only "
                        + copies.replicas().size()
                        + " of "
                        + write.w()
                        + " replicas took the write in time";
        // The context of a write that no disk has would make its readers wait for a lost dot.
        return new Reply.Unknown(
                why, Optional.of(receipt).filter(_ -> !copies.replicas().isEmpty()));
    }

    /**
     * Adds a dot to a session's floor. The earlier incarnations of this seat go in too, so that the floor
     * does not grow by a run with each restart, unless that could hide a lost write in it.
     */
    private Session after(Session session, Dot dot) {
        Clock clock = site.draft.shown().clock();
        Session with = session.havingWritten(Dots.of(dot).gapless());
        Dots past = Dots.before(dot.seat(), dot.life());
        Dots earlier = session.written().within(past);
        if (earlier.isEmpty() || !clock.seen().covers(past) || clock.hasLost(earlier)) return with;
        return with.havingWritten(past.without(clock.lost(Dots.NONE)));
    }
}
