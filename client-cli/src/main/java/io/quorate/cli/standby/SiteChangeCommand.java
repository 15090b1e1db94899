package io.quorate.cli.standby;

import io.quorate.cli.base.Subcommand;
import io.quorate.client.KvException;
import io.quorate.client.Standby;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Parameters;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** A command that makes a standby site the primary site. */
abstract class SiteChangeCommand extends Subcommand {

    /** The time allowed for a change of the primary site, in addition to {@code --timeout}. */
    static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(1);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    @Parameters(paramLabel = "SITE", description = "The site that is to be the primary one.")
    String site;

    /**
     * Waits until a member reports that the site is primary and serving. On a timeout, prints an
     * error and returns empty.
     */
    final Optional<Standby.Status> awaitPrimary(Supplier<Standby.Status> ask, long epoch) {
        long deadline = System.nanoTime() + CHANGE_TIMEOUT.plus(globals().timeout()).toNanos();
        while (!wasInterrupted() && System.nanoTime() - deadline < 0) {
            try {
                Standby.Status status = ask.get();
                if (status.header().epoch() >= epoch && serves(status)) return Optional.of(status);
            } catch (KvException why) {
                // Keep polling after any other error: during the change, members restart and refuse
                // tokens of the old epoch.
                if (why.reason() == Reason.PERMISSION_DENIED) throw why;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        String state =
                "the change has begun, and site " + site + " does not serve all keyspaces yet.";
        String advice = "If the old site is lost, run 'kvctl standby promote " + site + "'.";
        streams().error("kvctl standby: " + state + " See 'kvctl standby status'. " + advice);
        return Optional.empty();
    }

    private boolean serves(Standby.Status status) {
        return status.site(site).filter(Standby.Site::isPrimary).isPresent()
                && !status.isSwitchingOver()
                && status.haveLeaders()
                && status.fence().isEmpty();
    }
}
