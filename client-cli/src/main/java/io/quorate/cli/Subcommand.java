package io.quorate.cli;

import io.quorate.client.Batching;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.QuorumOptions;
import io.quorate.client.Transport;
import io.quorate.client.core.LeaderHint;
import io.quorate.client.core.Outcome;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.Callable;

/** A subcommand that speaks to the cluster. */
abstract class Subcommand implements Callable<Integer>, SharedOption.User {

    @Spec private CommandSpec spec;

    @ParentCommand private Object parent;

    /**
     * Does the command's work.
     *
     * @return the exit code
     */
    protected abstract int run(KvClient client, Streams streams) throws IOException;

    @Override
    public Set<SharedOption> uses() {
        return SharedOption.ofRequests();
    }

    /** A single call needs a fast start, not a fast transport. */
    protected Transport transport() {
        return Transport.NIO;
    }

    /** How the command's requests are batched. */
    protected Batching batching() {
        return Batching.BY_LOAD;
    }

    /** What the command asks of a quorum keyspace. */
    protected QuorumOptions quorum() {
        return QuorumOptions.DEFAULT;
    }

    private KvClient withQuorum(KvClient client) {
        if (quorum().equals(QuorumOptions.DEFAULT)) return client;
        return client.with(client.options().withQuorum(quorum()));
    }

    private CommandContext context() {
        return parent instanceof CommandGroup group ? group.context() : (CommandContext) parent;
    }

    @Override
    public final Integer call() throws IOException {
        Quiet.logs();
        Clients clients = context().clients();
        KvClient client = globals().client(spec, uses(), clients, transport(), batching());
        context().interruption().endBy(() -> clients.end(client));
        int code = run(withQuorum(client), context().streams());
        context().streams().flush();
        clients.over(client);
        return code;
    }

    final Globals globals() {
        return context().globals();
    }

    final CommandSpec spec() {
        return spec;
    }

    final Interruption interruption() {
        return context().interruption();
    }

    /** An error in the command line. */
    final ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    /** Refuses options that have no effect on what the command is asked to do. */
    final void refuse(String task, String... options) {
        for (String option : options) {
            if (!spec.commandLine().getParseResult().hasMatchedOption(option)) continue;
            throw usage(option + " has no effect " + task);
        }
    }

    /** Says on standard error why kvctl itself gave up, in the format that was asked for. */
    final void complain(String reason, String why, Streams streams) {
        complain(reason, Outcome.NOT_DONE, why, streams);
    }

    /** The same for any outcome. */
    final void complain(String reason, Outcome outcome, String why, Streams streams) {
        String verb = spec.qualifiedName().replaceFirst("^kvctl ", "");
        String json = Failures.json(verb, reason, outcome, why, LeaderHint.NONE);
        String text = "kvctl " + verb + ": " + why + ".";
        streams.err().println(wantsJson() ? json : text);
    }

    /** Whether a shared option is on the command line, before or after the command's name. */
    final boolean isGiven(String option) {
        for (CommandSpec each = spec; each != null; each = each.parent()) {
            if (each.commandLine().getParseResult().hasMatchedOption(option)) return true;
        }
        return false;
    }

    final boolean wantsJson() {
        return globals().json();
    }

    final boolean wasInterrupted() {
        return context().interruption().hasHappened();
    }

    /** A key of the command line. */
    static Bytes bytes(String argument) {
        return Bytes.wrap(Arguments.bytes(argument));
    }
}
