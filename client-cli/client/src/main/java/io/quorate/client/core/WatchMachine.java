package io.quorate.client.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The rules of one watch, which may need several streams. The watch delivers each revision as a
 * whole and in order. It holds events back until the stream says that their revision is complete.
 * When a stream ends, the watch drops the held events, and opens a stream at another endpoint. The
 * new stream starts at the first incomplete revision, and its member waits until it has applied
 * that revision. So no failure makes the watch miss, repeat or reorder an event.
 *
 * <p>A watch ends only for a reason that every endpoint would give: a bad request, compacted
 * changes, a revision that does not exist, a missing right, or a credential that is refused again
 * and again. It also ends if it could not begin in time.
 *
 * @param <E> an event
 */
public final class WatchMachine<E> {

    /** How long a watch waits for its stream to open before it tries another endpoint. */
    public static final long OPEN_PATIENCE_NANOS = 2_000_000_000L;

    /** How late a progress notification may be before the stream counts as dead. */
    public static final long SILENCE_SLACK_NANOS = 5_000_000_000L;

    /** The most events buffered for an incomplete revision; more than any transaction produces. */
    public static final int HELD_EVENTS_MAX = 1 << 20;

    /** The first pause after every endpoint has refused the watch, before jitter. */
    private static final long PAUSE_FIRST_NANOS = 20_000_000L;

    /** The longest backoff of a watch. It is long because many watches may reconnect at once. */
    private static final long PAUSE_MAX_NANOS = 2_000_000_000L;

    /** The longest backoff, before jitter, of a watch that waits for the client to sign in. */
    private static final long SIGN_IN_PAUSE_NANOS = 400_000_000L;

    private static final int DOUBLINGS_MAX = 16;

    private enum State {
        NEW,
        OPENING,
        WATCHING,
        ABANDONING,
        PAUSING,
        ENDED
    }

    private final Routing routing;
    private final long silenceNanos;
    private final long beginByNanos;
    private final EndpointErrors errors = new EndpointErrors();
    private final List<WatchInput.Dated<E>> held = new ArrayList<>();
    private State state = State.NEW;
    private Endpoint target;
    private long tried;
    private int rounds;
    private long dueNanos;
    private long openTimeoutEndsNanos;
    private long next;
    private boolean hasBegun;
    private long clusterId;
    private boolean isCancelled;
    private int credentialRetries;
    private Reason lastReason = Reason.UNREACHABLE;

    /**
     * @param from the first revision to deliver; 0 to start with the next change
     * @param progressNanos the interval between progress notifications that the client has asked
     *     for
     * @param beginByNanos the deadline for establishing the watch's first stream
     */
    public WatchMachine(Routing routing, long from, long progressNanos, long beginByNanos) {
        this.routing = routing;
        this.next = from;
        this.silenceNanos = 2 * progressNanos + SILENCE_SLACK_NANOS;
        this.beginByNanos = beginByNanos;
    }

    /** When the driver is to report {@link WatchInput.Elapsed}. Changes with every step. */
    public long dueNanos() {
        return dueNanos;
    }

    /** Whether the watch has ended. */
    public boolean isEnded() {
        return state == State.ENDED;
    }

    /** The first revision that was not delivered yet; 0 if no stream has begun. */
    public long next() {
        return next;
    }

    /**
     * The id of the cluster in which the watch began. It must not resume in another cluster, where
     * the same revisions mean different changes.
     */
    public long clusterId() {
        return hasBegun ? clusterId : routing.clusterId();
    }

    /**
     * Advances the watch by one event, such as a response or a timeout. Returns what the driver has
     * to do, in order. {@code nowNanos} is on the driver's monotonic clock.
     */
    public List<WatchEffect<E>> step(long nowNanos, WatchInput<E> input) {
        if (input instanceof WatchInput.Started) return openNext(nowNanos);
        if (input instanceof WatchInput.Arrived<E> response) return arrived(nowNanos, response);
        if (input instanceof WatchInput.Refused<E> refusal) return refused(nowNanos, refusal);
        if (input instanceof WatchInput.Broken<E> end) return broken(nowNanos, end.message());
        if (input instanceof WatchInput.NotSignedIn<E> none)
            return notSignedIn(nowNanos, none.why());
        if (input instanceof WatchInput.Listening) return listening(nowNanos);
        if (input instanceof WatchInput.Elapsed<E> time) return elapsed(nowNanos, time.sent());
        if (input instanceof WatchInput.Cancelled) return cancelled();
        throw new IllegalStateException("no rule for " + input);
    }

    private List<WatchEffect<E>> openNext(long now) {
        held.clear();
        if (isCancelled) return fail(Reason.CANCELLED, "");
        Optional<Endpoint> endpoint = routing.nextOfAll(tried);
        if (endpoint.isEmpty()) return pause(now);
        state = State.OPENING;
        target = endpoint.get();
        tried |= 1L << target.index();
        openTimeoutEndsNanos = now + OPEN_PATIENCE_NANOS;
        dueNanos = beforeBegin(now + CallMachine.CONNECT_PATIENCE_NANOS);
        return List.of(new WatchEffect.Open<>(target, next));
    }

    private List<WatchEffect<E>> pause(long now) {
        return pause(now, PAUSE_MAX_NANOS);
    }

    private List<WatchEffect<E>> pause(long now, long atMostNanos) {
        if (!hasBegun && now >= beginByNanos) return fail(lastReason, errors.toString());
        tried = 0;
        state = State.PAUSING;
        long pause = PAUSE_FIRST_NANOS << Math.min(rounds, DOUBLINGS_MAX);
        rounds++;
        dueNanos = beforeBegin(now + routing.jittered(Math.min(pause, atMostNanos)));
        return List.of();
    }

    private long beforeBegin(long nanos) {
        return hasBegun ? nanos : Math.min(nanos, beginByNanos);
    }

    private List<WatchEffect<E>> arrived(long now, WatchInput.Arrived<E> response) {
        long through = response.through();
        if (state != State.OPENING && state != State.WATCHING) return List.of();
        boolean isFirst = !hasBegun;
        begins();
        dueNanos = now + silenceNanos;
        Optional<String> violation = add(response.events(), through);
        if (violation.isPresent()) {
            state = State.ENDED;
            return List.of(
                    new WatchEffect.Abandon<>(),
                    failure(Reason.PROTOCOL_BROKEN, target.address() + ": " + violation.get()));
        }
        List<WatchEffect<E>> effects = new ArrayList<>();
        deliverThrough(through, effects);
        if (isFirst || through >= next) {
            next = through + 1;
            effects.add(new WatchEffect.Progress<>(through));
        }
        return effects;
    }

    private void begins() {
        state = State.WATCHING;
        if (!hasBegun) clusterId = routing.clusterId();
        hasBegun = true;
        credentialRetries = 0;
        rounds = 0;
        tried = 1L << target.index();
        errors.clear();
        routing.responded(target);
    }

    /**
     * Buffers new events until their revision is complete. Returns an error message if they are out
     * of order, or too many.
     */
    private Optional<String> add(List<WatchInput.Dated<E>> events, long through) {
        if (next > 0 && through < next - 1) {
            return Optional.of("through " + through + " is below " + (next - 1));
        }
        long last = held.isEmpty() ? next : held.get(held.size() - 1).revision();
        for (WatchInput.Dated<E> event : events) {
            if (event.revision() < last) {
                return Optional.of("revision " + event.revision() + " is below " + last);
            }
            last = event.revision();
        }
        held.addAll(events);
        if (held.size() > HELD_EVENTS_MAX) {
            return Optional.of("revision " + last + " has over " + HELD_EVENTS_MAX + " events");
        }
        return Optional.empty();
    }

    private void deliverThrough(long through, List<WatchEffect<E>> effects) {
        int at = 0;
        while (at < held.size() && held.get(at).revision() <= through) {
            long revision = held.get(at).revision();
            List<E> events = new ArrayList<>();
            for (; at < held.size() && held.get(at).revision() == revision; at++) {
                events.add(held.get(at).event());
            }
            effects.add(new WatchEffect.Deliver<>(revision, events));
        }
        held.subList(0, at).clear();
    }

    private List<WatchEffect<E>> refused(long now, WatchInput.Refused<E> refusal) {
        Reason reason = refusal.reason();
        String message = refusal.message();
        routing.refused(now, target, Outcome.NOT_DONE, reason);
        if (reason == Reason.WRONG_CLUSTER) routing.noteOtherCluster(target, refusal.clusterId());
        lastReason = reason;
        errors.note(target, message);
        boolean isClusterReplaced =
                reason == Reason.WRONG_CLUSTER && hasBegun && routing.clusterId() != clusterId;
        boolean isRefusedAgain =
                reason.remedy() == RetryAction.SIGN_IN
                        && credentialRetries >= routing.credentialRetriesMax();
        if (isClusterReplaced || isRefusedAgain || reason.remedy() == RetryAction.NONE)
            return fail(now, reason, message);
        if (reason.remedy() == RetryAction.SIGN_IN) {
            credentialRetries++;
            tried = 0;
        }
        return openNext(now);
    }

    private List<WatchEffect<E>> notSignedIn(long now, Failure why) {
        boolean isTooLate = !hasBegun && now >= beginByNanos;
        if (isTooLate || !why.reason().mayPass()) return fail(why.reason(), why.message());
        return pause(now, SIGN_IN_PAUSE_NANOS);
    }

    private List<WatchEffect<E>> broken(long now, String message) {
        if (state == State.ENDED) return List.of();
        if (!isCancelled) routing.failed(target);
        if (lastReason == Reason.UNREACHABLE && state == State.WATCHING) {
            lastReason = Reason.CONNECTION_LOST;
        }
        errors.note(target, message);
        return openNext(now);
    }

    private List<WatchEffect<E>> listening(long now) {
        if (state == State.WATCHING) dueNanos = now + silenceNanos;
        return List.of();
    }

    private List<WatchEffect<E>> elapsed(long now, Sent sent) {
        if (now < dueNanos) return List.of();
        return switch (state) {
            case NEW, ABANDONING, ENDED -> List.of();
            case PAUSING -> openNext(now);
            case WATCHING -> abandon();
            case OPENING -> stillUnopened(now, sent);
        };
    }

    /**
     * Handles a timeout while the watch's stream is still opening. Abandons the endpoint if there
     * is no connection yet, or if the deadline for opening the stream has passed.
     */
    private List<WatchEffect<E>> stillUnopened(long now, Sent sent) {
        boolean isTooLate = !hasBegun && now >= beginByNanos;
        if (sent == Sent.NEVER || isTooLate || now >= openTimeoutEndsNanos) return abandon();
        dueNanos = beforeBegin(openTimeoutEndsNanos);
        return List.of();
    }

    private List<WatchEffect<E>> abandon() {
        state = State.ABANDONING;
        return List.of(new WatchEffect.Abandon<>());
    }

    private List<WatchEffect<E>> cancelled() {
        isCancelled = true;
        return switch (state) {
            case ABANDONING, ENDED -> List.of();
            case NEW, PAUSING -> fail(Reason.CANCELLED, "");
            case OPENING, WATCHING -> abandon();
        };
    }

    private List<WatchEffect<E>> fail(long now, Reason reason, String message) {
        return isCancelled ? openNext(now) : fail(reason, message);
    }

    private List<WatchEffect<E>> fail(Reason reason, String message) {
        state = State.ENDED;
        return List.of(failure(reason, message));
    }

    private WatchEffect<E> failure(Reason reason, String message) {
        return new WatchEffect.Fail<>(
                new Failure(Outcome.NOT_DONE, reason, message, routing.leader()));
    }
}
