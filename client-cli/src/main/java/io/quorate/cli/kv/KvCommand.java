package io.quorate.cli.kv;

import io.quorate.cli.base.KeyspaceScopedCommand;
import io.quorate.cli.output.ErrorMessages;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Streams;
import io.quorate.client.Consistency;
import io.quorate.client.DoneException;
import io.quorate.client.Kv;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Ring;
import io.quorate.client.Session;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Mixin;

import java.io.IOException;
import java.util.Optional;

/** A subcommand that reads or writes keys, in a session if one is named. */
public abstract class KvCommand extends KeyspaceScopedCommand {

    @Mixin private SessionFile session;

    private KvClient client;

    /**
     * Does the command's work.
     *
     * @return the exit code
     */
    protected abstract int run(Kv store, Streams streams) throws IOException;

    /** The client with the options of this command. */
    KvClient configure(KvClient client) {
        return client;
    }

    /**
     * The command's client, without its session, for operations that {@code Session} does not
     * offer.
     */
    final KvClient client() {
        return client;
    }

    /**
     * The keyspace's replica set, if a request was refused because it is a quorum keyspace.
     *
     * @throws KvException the refusal itself, if it has another cause
     */
    final Ring ringAfter(KvException refusal) {
        if (refusal.reason() != Reason.UNSUPPORTED || globals().keyspace().isEmpty()) throw refusal;
        return client.keyspaces()
                .describe(globals().keyspace())
                .keyspace()
                .ring()
                .orElseThrow(() -> refusal);
    }

    /**
     * Says that only a part of the command was done.
     *
     * @param done that part, in words
     * @return the exit code
     */
    final int reportPartial(String done, KvException why, Streams streams) {
        String verb = spec().name();
        String text =
                "kvctl %s: %s; %s. Run the command again for the rest."
                        .formatted(verb, ErrorMessages.cause(why), done);
        streams.err().println(wantsJson() ? ErrorMessages.partlyJson(verb, why, done) : text);
        return ExitCode.OUTCOME_UNKNOWN;
    }

    @Override
    protected final int run(KvClient plain, Streams streams) throws IOException {
        client = configure(plain);
        if (!session.isNamed()) {
            if (session.hasGuarantees()) throw usageError("--guarantees needs --session FILE");
            return run((Kv) client, streams);
        }
        if (!client.options().consistency().equals(Consistency.LINEARIZABLE)) {
            throw usageError(
                    "--session cannot be combined with --consistency eventual, --revision or"
                            + " --max-staleness");
        }
        Session open;
        try {
            open = session.open(client);
        } catch (IllegalArgumentException mangled) {
            throw usageError(mangled.getMessage());
        }
        int code;
        try {
            code = run(open, streams);
        } catch (KvException | IOException failed) {
            saveSession(open, failed);
            throw failed;
        }
        session.save(open);
        return code;
    }

    /** Saves the session after a failure. An error in saving must not hide the command's own. */
    private void saveSession(Session open, Exception failed) {
        try {
            session.save(open);
        } catch (IOException notKept) {
            failed.addSuppressed(notKept);
        }
    }

    /**
     * Runs a transaction. If it ran but its response is lost, so that it is unknown whether the
     * condition held, prints an error and returns empty.
     */
    public final Optional<TxnResult> runTxn(Kv store, Txn txn, Streams streams) {
        try {
            return Optional.of(store.txn(txn));
        } catch (DoneException why) {
            if (txn.compares().isEmpty()) throw why;
            String facts = "it is unknown whether the condition held; read the keys";
            printError(ErrorMessages.reasonName(why.reason()), Outcome.UNKNOWN, facts);
            return Optional.empty();
        }
    }
}
