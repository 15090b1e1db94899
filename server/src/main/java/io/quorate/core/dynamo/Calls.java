package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.RingSettings;

import java.util.Optional;
import java.util.function.Consumer;

/** Validates client requests, and dispatches them to the read and write paths. */
final class Calls {

    static final long TIMEOUT_NANOS_MAX = 5_000_000_000L;
    private static final long TIMEOUT_NANOS = 1_000_000_000;

    /** A real floor has about one run for each replica. */
    private static final int FLOOR_RUNS_MAX = 1_024;

    private final Site site;
    private final Reading reading;
    private final Forwarding forwarding;

    Calls(Site site, Reading reading, Forwarding forwarding) {
        this.site = site;
        this.reading = reading;
        this.forwarding = forwarding;
    }

    void take(Call call, Consumer<Reply> answer) {
        RingSettings settings = site.ring().settings();
        int quorum =
                call.terms()
                        .quorum()
                        .orElse(call instanceof Call.Write ? settings.w() : settings.r());
        Optional<String> flaw = flaw(call, quorum);
        if (flaw.isPresent()) {
            answer.accept(Refusals.invalid(flaw.get()));
            return;
        }
        long asked = call.terms().timeoutNanos();
        long timeout = asked == 0 ? TIMEOUT_NANOS : Math.clamp(asked, 0, TIMEOUT_NANOS_MAX);
        long left = call instanceof Call.Write ? site.nanosLeftOf(timeout) : timeout;
        Call.Terms terms = call.terms();
        var errand =
                new Errand(
                        quorum,
                        site.agenda.nowNanos() + left,
                        terms.session(),
                        terms.sessionWaitNanos(),
                        answer);
        switch (call) {
            case Call.Get get -> reading.get(get.key(), get.repair(), errand);
            case Call.Range range -> {
                int rowsMax = range.limit() == 0 ? Integer.MAX_VALUE : range.limit();
                reading.range(new Span(range.from(), range.to(), rowsMax), range.repair(), errand);
            }
            case Call.Write write -> {
                if (left == 0) errand.end(Refusals.EXPIRED);
                else if (!write.context().isEmpty()) write(write, write.context(), errand);
                else if (write.value().isPresent()) forwarding.begin(write, Dots.NONE, errand);
                else readAndDelete(write, errand);
            }
        }
    }

    private Optional<String> flaw(Call call, int quorum) {
        int copies = site.ring().settings().copies();
        if (quorum < 1 || quorum > copies) {
            String name = call instanceof Call.Write ? "w" : "r";
            return Optional.of(name + " must be 1 to " + copies + ", not " + quorum);
        }
        if (call instanceof Call.Range range && range.limit() < 0) {
            return Optional.of("the limit is negative");
        }
        Session session = call.terms().session();
        boolean isHuge = session.read().runCount() + session.written().runCount() > FLOOR_RUNS_MAX;
        return isHuge ? Optional.of("the session's token is too large") : Optional.empty();
    }

    private void write(Call.Write write, Bytes sealed, Errand errand) {
        Optional<Dots> context = site.seal.open(write.key(), sealed);
        if (context.isPresent()) forwarding.begin(write, context.get(), errand);
        else errand.end(Refusals.invalid("the context was not given for this key and keyspace"));
    }

    /** The coordinator alone may not have the value yet, and would then delete nothing. */
    private void readAndDelete(Call.Write delete, Errand errand) {
        Consumer<Reply> then =
                reply -> {
                    if (reply instanceof Reply.Found found)
                        write(delete, found.items().getFirst().context(), errand);
                    else errand.end(reply);
                };
        take(delete.read(site.ring().settings()), then);
    }
}
