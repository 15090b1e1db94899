package io.quorate.core.dynamo;

import io.quorate.core.Alarm;
import io.quorate.core.Machine;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Ring;

import java.util.List;

/**
 * The Dynamo protocol's state machine for one member of a ring, whether or not it is a replica. This class only dispatches, and
 * checks the ring version of each message. {@link Calls} leads to the parts that serve clients, and {@link
 * #beat} to those that work in the background.
 */
public final class QuorumMachine implements Machine<RingInput, RingEffect> {

    private final Site site;
    private final Calls calls;
    private final Reading reading;
    private final Forwarding forwarding;
    private final Coordinating coordinating;
    private final Spreading spreading;
    private final Serving serving;
    private final Shutdown shutdown;
    private final Comparing comparing;
    private final Pulling pulling;
    private final Joining joining;
    private final Scrubbing scrubbing;
    private final Closing closing;
    private final Pruning pruning;
    private final Moving moving;
    private final HintKeeping hintKeeping;
    private final HintTaking hintTaking;

    /**
     * @param ledger the metadata of the rows
     * @param seed differs from start to start, so that no response to an earlier process is taken
     */
    public QuorumMachine(
            NodeId self,
            Ledger ledger,
            Rows rows,
            RingLimits limits,
            RingMemory memory,
            long seed) {
        site =
                new Site(
                        self,
                        ledger,
                        rows,
                        limits,
                        memory,
                        seed,
                        letter -> receive(self, letter),
                        this::beat);
        var merging = new Merging(site);
        var lives = new Lives(site);
        shutdown = new Shutdown(site);
        comparing = new Comparing(site);
        spreading = new Spreading(site);
        reading = new Reading(site, spreading);
        forwarding = new Forwarding(site);
        calls = new Calls(site, reading, forwarding);
        coordinating =
                new Coordinating(
                        site,
                        new Writing(site, merging, lives),
                        lives,
                        spreading,
                        comparing,
                        shutdown);
        pulling = new Pulling(site, merging, comparing);
        joining = new Joining(site, merging, comparing);
        scrubbing = new Scrubbing(site, merging, joining, comparing);
        serving = new Serving(site, merging, scrubbing, shutdown);
        closing = new Closing(site, merging, comparing, lives);
        pruning = new Pruning(site, merging, comparing);
        moving = new Moving(site, comparing, joining);
        hintKeeping = new HintKeeping(site);
        hintTaking = new HintTaking(site, merging, pulling);
        site.agenda.soon(site::stir);
    }

    @Override
    public List<RingEffect> step(long nowNanos, RingInput input) {
        site.agenda.advanceTo(nowNanos);
        run(() -> take(input));
        site.agenda.runReady(this::run);
        return site.takeEffects();
    }

    /** Work that meets a corrupt row ends there. Whoever waits for it has a deadline. */
    private void run(Runnable work) {
        try {
            work.run();
        } catch (Rows.Rotten rotten) {
            scrubbing.damaged(rotten.getMessage());
        }
    }

    private void take(RingInput input) {
        switch (input) {
            case RingInput.TurnBegins turn -> site.learn(turn);
            case RingInput.Called(long ticket, Call call) ->
                    calls.take(call, reply -> site.emit(new RingEffect.Answer(ticket, reply)));
            case RingInput.Received(NodeId from, Letter letter) -> receive(from, letter);
            case RingInput.Told(Surroundings news) -> learn(news);
            case RingInput.Met() -> comparing.hurry();
            case RingInput.Doubted(NodeId peer) -> site.neighbours.doubt(peer);
            case RingInput.Kept() -> {
                site.draft.kept();
                site.stir();
                coordinating.clockGrew();
            }
            case RingInput.Room room -> site.learn(room);
            case RingInput.DiskStall disk -> coordinating.learn(disk);
            case RingInput.Drain() -> shutdown.begin();
            case RingInput.JournalHole() -> joining.lost("its journal has lost entries");
            case RingInput.TurnEnds() -> {
                site.agenda.runDue(this::run);
                site.draft.seal();
            }
        }
    }

    private void learn(Surroundings news) {
        switch (news) {
            case Surroundings.RingIs(Ring ring) -> adopt(ring);
            case Surroundings.VersionIs version -> site.learn(version);
            case Surroundings.DownAre(List<NodeId> down) -> site.neighbours.downAre(down);
            case Surroundings.MembersAre(List<NodeId> members) -> {
                site.neighbours.membersAre(members);
                moving.look();
            }
        }
    }

    private void adopt(Ring ring) {
        if (!ring.follows(site.ring())) return;
        site.draft.change(site.draft.ledger().under(ring, site.self));
        site.note("the ring is at " + ring);
        comparing.ringChanged();
    }

    /** Rings spread with the messages, so a member needs no directory to learn of a change. */
    private void receive(NodeId from, Letter letter) {
        Message message = letter.message();
        int age = Long.compare(site.ring().edition(), letter.edition());
        if (age > 0 || (age < 0 && !(message instanceof Message.NewRing))) {
            site.send(from, new Message.NewRing(site.ring()));
        }
        if (message instanceof Message.Fenced && age > 0) return;
        if (message instanceof Message.InStep && (age != 0 || !site.hasForcedRing())) return;
        dispatch(from, message);
    }

    private void dispatch(NodeId from, Message message) {
        switch (message) {
            case Message.Coordinate write -> coordinating.take(from, write);
            case Message.Coordinated answer -> forwarding.answered(from, answer);
            case Message.Merge merge -> serving.merge(from, merge);
            case Message.Merged(long id) -> spreading.merged(from, id);
            case Message.Fetch fetch -> serving.fetch(from, fetch);
            case Message.Fetched answer -> {
                if (!forwarding.fetched(from, answer.id())) reading.fetched(from, answer);
            }
            case Message.Declined(long id) -> {
                forwarding.declined(from, id);
                reading.declined(from, id);
            }
            case Message.Compare(Report report) -> {
                heard(from, report);
                site.send(from, new Message.Compared(comparing.own(from)));
            }
            case Message.Compared(Report report) -> heard(from, report);
            case Message.Pull(Dots wanted) -> serving.pull(from, wanted);
            case Message.Missing missing -> pulling.take(from, missing);
            case Message.Walk walk -> {
                comparing.joins(from);
                serving.walk(from, walk);
            }
            case Message.Walked answer -> joining.take(answer);
            case Message.KeepHint hint -> hintKeeping.keep(from, hint);
            case Message.HintKept(long id) -> spreading.hintKept(from, id);
            case Message.HintsWait() -> hintTaking.offered(from);
            case Message.TakeHints(List<Hint.Id> taken) -> hintKeeping.handOver(from, taken);
            case Message.Hints(List<Hint> hints) -> hintTaking.take(from, hints);
            case Message.NewRing(Ring ring) -> adopt(ring);
        }
    }

    private void heard(NodeId from, Report report) {
        comparing.heard(from, report);
        joining.heard(from, report);
        joining.look();
        pulling.look();
    }

    /** Each part that is not done asks for another tick. */
    private void beat() {
        moving.look();
        joining.look();
        pulling.beat();
        scrubbing.beat();
        closing.beat();
        pruning.beat();
        hintKeeping.beat();
        comparing.beat(closing.witnesses());
    }

    /** Says when the next turn is needed, if nothing arrives. */
    public void arm(Alarm alarm) {
        site.agenda.arm(alarm);
    }

    /** Whether a graceful shutdown still has to wait for this ring. */
    public boolean isDraining() {
        return shutdown.isUnderWay();
    }

    public Ring ring() {
        return site.ring();
    }

    public RingStatus status() {
        return RingStatus.of(
                site.draft.shown(), site.condition(), comparing.status(), site.counts());
    }
}
