package io.quorate.cli.move;

import io.quorate.cli.move.Rewind.Action;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.ProgressLine;
import io.quorate.cli.output.Text;
import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.Groups;
import io.quorate.client.Keys;
import io.quorate.client.Keyspace;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RangeQuery;
import io.quorate.client.core.Outcome;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.io.UncheckedIOException;

@Command(
        name = "rewind",
        description = "Gives the keys of a prefix the values of an earlier revision.",
        footer = {
            "",
            "It puts and deletes keys in batches, at new revisions, so a rewind can be undone too.",
            "It needs --prefix; for all keys, give --prefix ''. It leaves keys that had a lease",
            "then, and new ones that have one now. It also leaves keys that others write",
            "meanwhile, and the exit code is then 1. It is 4 if kvctl stopped after a part of the",
            "keys. --timeout limits each request.",
            "",
            "Examples:",
            "  kvctl rewind --to-revision 4711 --prefix config/ --dry-run",
            "  kvctl rewind --to-revision 4711 --prefix config/"
        })
public final class RewindCommand extends MoveCommand {

    @Option(
            names = "--to-revision",
            paramLabel = "REVISION",
            required = true,
            description = "The last revision that was right.")
    private long revision;

    @Option(names = "--dry-run", description = "List the keys that would change, and change none.")
    private boolean isDry;

    @Override
    protected int run(KvClient client) throws IOException {
        if (revision < 1) throw usageError("--to-revision must be 1 or more, not " + revision);
        if (!isGiven("--prefix")) throw usageError("give --prefix; for all keys, --prefix ''");
        Keyspace keyspace = client.keyspaces().describe(keyspace()).keyspace();
        if (keyspace.ring().isPresent())
            return refuse("UNSUPPORTED", "a quorum keyspace has no history: restore a backup");
        if (keyspace.group() != Groups.FIRST
                && partitions(client)
                        .filter(partitioning -> !partitioning.areTogether(Keys.prefix(prefix())))
                        .isPresent())
            return refuse(
                    "UNSUPPORTED",
                    "each partition has revisions of its own: give a prefix with a"
                            + " whole partition key");
        // Refuse a revision that is older than the keyspace. Only group 1 has such revisions,
        // because several keyspaces share its revision counter. Every other consensus group is
        // created together with its keyspace.
        if (keyspace.group() == Groups.FIRST && revision < keyspace.createdRevision()) {
            String why = "the keyspace was created at revision " + keyspace.createdRevision();
            return refuseUnchanged("KEYSPACE_NOT_FOUND", why);
        }
        long latest =
                client.with(client.options().withConsistency(Consistency.LINEARIZABLE))
                        .range(RangeQuery.prefix(prefix()).keysOnly().limitedTo(1))
                        .header()
                        .revision();
        if (revision > latest) {
            String why = "the newest revision is " + latest;
            return refuseUnchanged("FUTURE_REVISION", why);
        }
        return rewind(client, new Rewind.Span(prefix(), latest, revision));
    }

    private int rewind(KvClient client, Rewind.Span span) throws IOException {
        var run = new Rewind(client, span, isDry, (action, key) -> print(action, key));
        try {
            if (isDry) {
                run.run(streams().temporaryDirectory());
            } else {
                try (var _ = ProgressLine.show(streams(), "rewind", run::progress)) {
                    run.run(streams().temporaryDirectory());
                }
            }
        } catch (UncheckedIOException broken) {
            throw broken.getCause();
        } catch (KvException why) {
            if (!run.mayHaveChangedKeys())
                return failed(why, Outcome.NOT_DONE, "nothing was changed");
            String state = "some keys may have changed. Run it again, or rewind to revision ";
            return failed(why, Outcome.UNKNOWN, state + span.from());
        }
        print(summary(run, span), json -> fields(json, run, span));
        return run.count(Action.CONFLICT) == 0 ? ExitCode.DONE : ExitCode.NOT_FOUND_OR_REFUSED;
    }

    /**
     * Prints what the rewind does to a key. Without {@code --dry-run}, prints only the skipped
     * keys, on standard error.
     */
    private void print(Action action, Bytes key) {
        if (!isDry && (action == Action.PUT || action == Action.DELETE)) return;
        String name = Text.lowerCase(action);
        String line =
                wantsJson()
                        ? Json.of(json -> json.field("action", name).field("key", key))
                        : name + " " + Text.escaped(key);
        try {
            if (isDry) streams().line(line);
            else printToStderr(line);
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private void fields(Json json, Rewind run, Rewind.Span span) {
        json.field("dry_run", isDry);
        json.field("from_revision", span.from()).field("to_revision", span.to());
        for (Action action : Action.values()) json.field(Text.lowerCase(action), run.count(action));
    }

    private String summary(Rewind run, Rewind.Span span) {
        var text = new StringBuilder(isDry ? "would rewind" : "rewound");
        text.append(" from revision ").append(span.from()).append(" to ").append(span.to());
        text.append(": ").append(keys(run.count(Action.PUT))).append(" put, ");
        text.append(run.count(Action.DELETE)).append(" deleted");
        if (run.count(Action.LEASED) > 0)
            text.append(", ").append(run.count(Action.LEASED)).append(" left to their leases");
        if (run.count(Action.CONFLICT) > 0)
            text.append(", ").append(run.count(Action.CONFLICT)).append(" written by others");
        return text.toString();
    }
}
