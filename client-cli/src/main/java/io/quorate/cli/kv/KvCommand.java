package io.quorate.cli.kv;

import io.quorate.cli.base.KeyspaceScopedCommand;
import io.quorate.cli.output.ErrorMessages;
import io.quorate.cli.output.ExitCode;
import io.quorate.client.Consistency;
import io.quorate.client.DoneException;
import io.quorate.client.Kv;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Partitioning;
import io.quorate.client.Ring;
import io.quorate.client.Session;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Mixin;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;

/**
 * A subcommand that reads or writes keys. With {@code --session FILE}, it runs in a client session,
 * which gives guarantees such as read-your-writes across commands.
 */
public abstract class KvCommand extends KeyspaceScopedCommand {

    @Mixin private SessionFile session;

    private KvClient client;
    private Optional<Partitioning> partitions = Optional.empty();
    private boolean isDescribed;

    /** Does the command's work, and returns the exit code. */
    protected abstract int run(Kv store) throws IOException;

    /** Lets a subclass add request options to the client. */
    KvClient configure(KvClient client) {
        return client;
    }

    /** The command's client without its session, for operations that {@code Session} lacks. */
    final KvClient client() {
        return client;
    }

    /**
     * The partitions of the keyspace; empty if it has none. Only the first call asks the cluster.
     */
    final Optional<Partitioning> partitions() {
        if (!isDescribed) partitions = partitions(client);
        isDescribed = true;
        return partitions;
    }

    /**
     * Runs {@code work} on a single partition: the one stored in the given consensus group. If
     * {@code store} is a session, the work runs with the session's guarantees and updates the
     * session's token.
     */
    final <T> T inPartition(Kv store, int group, Function<Kv, T> work) {
        KvClient partition = client.onlyPartitionIn(group);
        if (!(store instanceof Session whole)) return work.apply(partition);
        Session part = partition.session(whole.token()).with(whole.guarantees());
        try {
            return work.apply(part);
        } finally {
            whole.merge(part.token());
        }
    }

    /**
     * Checks whether a request was refused as unsupported because the keyspace is a quorum
     * (Dynamo-style) keyspace. If so, returns that keyspace's replicas and settings.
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
     * Reports that the command failed after doing part of its work, and returns the exit code.
     * {@code done} describes the finished part, such as "5 keys are deleted".
     */
    final int reportPartial(String done, KvException why) {
        String text = ErrorMessages.cause(why) + "; " + done;
        if (wantsJson()) streams().error(ErrorMessages.partlyJson(spec().name(), why, done));
        else printNote(text + ". Run the command again for the rest.");
        return ExitCode.OUTCOME_UNKNOWN;
    }

    @Override
    protected final int run(KvClient plain) throws IOException {
        client = configure(plain);
        if (!session.isNamed()) {
            if (session.hasGuarantees()) throw usageError("--guarantees needs --session FILE");
            return run((Kv) client);
        }
        if (!client.options().consistency().equals(Consistency.LINEARIZABLE)) {
            throw usageError(
                    "--session cannot be combined with --consistency eventual, --revision or"
                            + " --max-staleness");
        }
        Session open = orUsageError(() -> session.open(client));
        // Save the session file even if the command fails. If the save fails too, the command's
        // exception is still the one thrown.
        try (Closeable _ = () -> session.save(open)) {
            return run(open);
        }
    }

    /**
     * Runs a transaction. If the cluster applied it but the result was lost, kvctl cannot tell
     * which branch ran. In that case, prints an error and returns empty.
     */
    public final Optional<TxnResult> runTxn(Kv store, Txn txn) {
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
