package io.quorate.cli.member;

import io.quorate.cli.base.Futures;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.status.MemberStatuses;
import io.quorate.client.ChangeResult;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberStatus;
import io.quorate.client.MemberStatus.Peer;
import io.quorate.client.Standby;
import io.quorate.wire.Address;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** A command that asks for a membership change, and can wait until it is complete. */
abstract class MemberChangeCommand extends Subcommand {

    /** The first cluster version that has standby sites. */
    private static final int VERSION_WITH_SITES = 8;

    @Option(
            names = "--wait",
            description =
                    "Wait until the change is complete. If --timeout ends before that, the exit"
                            + " code is 3.")
    private boolean waits;

    abstract CompletableFuture<ChangeResult> request(KvClient client);

    /** What the command did, as a sentence without a full stop. */
    abstract String summary();

    /** What the operator has to do next; empty if nothing. */
    String nextStep(KvClient client) {
        return "";
    }

    @Override
    protected int run(KvClient client) throws IOException {
        long deadline = System.nanoTime() + globals().timeout().toNanos();
        ChangeResult result = Futures.await(request(client));
        boolean isComplete = waits && pollUntil(() -> isComplete(client), deadline);
        String state = isComplete ? "done" : "accepted, 'kvctl member list' shows how far it is";
        print(
                summary() + "; " + state,
                json ->
                        json.field("accepted", true)
                                .field("over", isComplete)
                                .header(result.header()));
        if (isComplete) return ExitCode.DONE;
        if (!wantsJson()) {
            String nextStep = nextStep(client);
            if (!nextStep.isEmpty()) streams().line(nextStep);
            String note = "the cluster has accepted the change and is still working on it.";
            if (waits) streams().error("kvctl member: " + note + " See 'kvctl member list'.");
        }
        return waits ? ExitCode.UNREACHABLE : ExitCode.DONE;
    }

    /** Whether the change is complete. False if no member answers, or if there is no leader. */
    private boolean isComplete(KvClient client) {
        try {
            MemberStatus best = MemberStatuses.best(client, globals().endpoints());
            return best.role() == MemberStatus.Role.LEADER
                    && best.phase() == MemberStatus.Phase.SETTLED;
        } catch (KvException noAnswer) {
            return false;
        }
    }

    /** Parses {@code NAME=HOST:PORT} arguments. A name that appears twice is a usage error. */
    final Map<String, String> addresses(List<String> arguments) {
        Map<String, String> addresses = new LinkedHashMap<>();
        for (String argument : arguments) {
            int equals = argument.indexOf('=');
            if (equals <= 0 || argument.lastIndexOf(':') < equals) {
                throw usageError(
                        "'" + argument + "' is not NAME=HOST:PORT, as in n4=10.0.0.4:7201");
            }
            String name = argument.substring(0, equals);
            String address = argument.substring(equals + 1);
            var _ = orUsageError(() -> Address.parse(address));
            if (addresses.put(name, address) != null) throw usageError(name + " is named twice");
        }
        return addresses;
    }

    /**
     * Instructions for starting the new nodes, with one kvd command line for each node. Returns an
     * empty string if the cluster's status cannot be read, for example after Ctrl-C. The membership
     * change must not fail just because these instructions are missing.
     *
     * @param site picks, from the cluster's sites (data centers), the site that the new nodes join.
     *     Ignored if the cluster does not use sites
     */
    final String joinCommands(
            KvClient client, Map<String, String> addresses, Predicate<Standby.Site> site) {
        MemberStatus cluster;
        String siteFlag = "";
        try {
            cluster = MemberStatuses.best(client, globals().endpoints());
            if (cluster.clusterVersion() >= VERSION_WITH_SITES)
                siteFlag = JoinCommandLine.siteFlag(client.standby().status().sites(), site);
        } catch (KvException noAnswer) {
            return "";
        }
        List<Peer> members = cluster.members();
        String engine = cluster.engine().equals("raft") ? "" : " --engine " + cluster.engine();
        var text = new StringBuilder("If it does not run yet, start it on its machine:");
        for (var node : addresses.entrySet()) {
            String command =
                    JoinCommandLine.command(node.getKey(), Address.parse(node.getValue()), members);
            text.append("\n  ").append(command).append(engine).append(siteFlag);
        }
        return text.toString();
    }
}
