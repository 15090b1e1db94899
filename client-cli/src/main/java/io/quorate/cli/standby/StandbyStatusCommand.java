package io.quorate.cli.standby;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Streams;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.client.KvClient;
import io.quorate.client.Standby;

import picocli.CommandLine.Command;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

@Command(
        name = "status",
        description = "Shows the sites, and the lag of each group in a standby site.",
        footer = {
            "",
            "Any majority of a standby site has every write that is older than the lag. The",
            "keyspace 'default' stands for all keyspaces of group 1. This works without a",
            "majority, too.",
            "",
            "Examples:",
            "  kvctl standby status"
        })
final class StandbyStatusCommand extends Subcommand {

    @Override
    protected int run(KvClient client) throws IOException {
        Standby.Status status = client.standby().status();
        if (wantsJson()) printJson(json -> fields(json, status));
        else if (status.sites().isEmpty())
            streams().line("the cluster has no sites: see 'kvd --site'");
        else print(status, streams());
        return ExitCode.DONE;
    }

    private static void print(Standby.Status status, Streams streams) throws IOException {
        var sites = new Table("SITE", "ROLE", "MEMBERS");
        var lags = new Table("SITE", "GROUP", "KEYSPACE", "LAG");
        for (Standby.Site site : status.sites()) {
            boolean isUp =
                    site.members().stream().allMatch(member -> member.state() == Standby.State.UP);
            List<String> members =
                    site.members().stream().map(StandbyStatusCommand::member).toList();
            Table.Tone tone = isUp ? Table.Tone.PLAIN : Table.Tone.BAD;
            sites.row(tone, site.name(), role(site), String.join(", ", members));
            for (Standby.Lag lag : site.lags())
                lags.row(
                        site.name(),
                        Integer.toString(lag.group()),
                        lag.keyspace(),
                        lag.behind().map(StandbyStatusCommand::seconds).orElse("unknown"));
        }
        sites.print(streams);
        boolean hasStandby = status.sites().stream().anyMatch(site -> !site.isPrimary());
        streams.line("");
        if (hasStandby) lags.print(streams);
        else streams.line("there is no standby site");
        streams.line("");
        streams.line(
                "standby timeout: "
                        + status.timeout().map(StandbyStatusCommand::seconds).orElse("off"));
        if (status.isSwitchingOver()) streams.line("a switchover is under way");
        streams.listLine("quorum keyspaces, which have no standby", status.quorumKeyspaces());
        streams.listLine("still moving to the primary site", status.movingKeyspaces());
        if (status.fence().isPresent())
            streams.line(status.header().node() + " " + status.fence().get());
    }

    private static String role(Standby.Site site) {
        return site.isPrimary() ? "primary" : "standby";
    }

    private static String member(Standby.Member member) {
        return member.state() == Standby.State.UP
                ? member.id()
                : member.id() + " (" + Text.lowerCase(member.state()) + ")";
    }

    private static void fields(Json json, Standby.Status status) {
        json.objects("sites", status.sites(), site -> fields(json, site))
                .field("standby_timeout_ms", status.timeout().orElse(Duration.ZERO).toMillis())
                .field("switching_over", status.isSwitchingOver())
                .field("quorum_keyspaces", status.quorumKeyspaces())
                .field("moving_keyspaces", status.movingKeyspaces());
        status.fence().ifPresent(why -> json.field("fence", why));
        json.header(status.header());
    }

    private static void fields(Json json, Standby.Site site) {
        json.field("name", site.name()).field("role", role(site));
        json.objects(
                "members",
                site.members(),
                member ->
                        json.field("id", member.id())
                                .field("state", Text.lowerCase(member.state())));
        json.objects("lags", site.lags(), lag -> fields(json, lag));
    }

    static String seconds(Duration lag) {
        return String.format(Locale.ROOT, "%.1fs", Math.ceilDiv(lag.toMillis(), 100) / 10.0);
    }

    /**
     * Adds a group's replication lag to the JSON object being written. The field {@code lag_ms} is
     * left out if the lag is unknown.
     */
    static void fields(Json json, Standby.Lag lag) {
        json.field("group", lag.group()).field("keyspace", lag.keyspace());
        lag.behind().ifPresent(behind -> json.field("lag_ms", behind.toMillis()));
    }
}
