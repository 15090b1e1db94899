package io.quorate.cli.standby;

import io.quorate.cli.base.Subcommand;
import io.quorate.client.Standby;

import picocli.CommandLine.Parameters;

import java.util.Optional;
import java.util.function.Supplier;

/** A command that makes a standby site the primary site. */
abstract class SiteChangeCommand extends Subcommand {

    @Parameters(paramLabel = "SITE", description = "The site that is to be the primary one.")
    String site;

    /**
     * Waits until a member reports that the site is primary and serving. On a timeout, prints an
     * error and returns empty.
     */
    final Optional<Standby.Status> awaitPrimary(Supplier<Standby.Status> ask, long epoch) {
        Optional<Standby.Status> served =
                Promotions.await(
                        this,
                        globals().timeout(),
                        ask,
                        status -> status.header().epoch() >= epoch && serves(status));
        if (served.isPresent()) return served;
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
