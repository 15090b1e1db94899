package io.quorate.cli.kv;

import io.quorate.cli.base.SharedOption;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.Bytes;
import io.quorate.client.CoalescedUpdate;
import io.quorate.client.CoalescingWatch;
import io.quorate.client.KeyChange;
import io.quorate.client.KeyValue;
import io.quorate.client.Keys;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Token;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;
import io.quorate.client.WatchQuery.Kinds;
import io.quorate.client.WatchUpdate;
import io.quorate.client.core.Reason;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

@Command(
        name = "watch",
        customSynopsis = {
            "kvctl watch [OPTIONS] KEY",
            "       kvctl watch [OPTIONS] --prefix PREFIX",
            "       kvctl watch [OPTIONS] --range START END"
        },
        description = "Prints each change of some keys once, in order, as it is made.",
        footer = {
            "",
            "Each line has the revision, PUT or DELETE, the key and, for a put, the value, with",
            "tabs between them. --prev adds the value before the change. Special characters are",
            "printed as \\xNN. With '-o json', each line is an object that has all bytes in",
            "base64.",
            "",
            "The watch runs until Ctrl-C, and then ends with exit code 0, or until nobody reads",
            "its output any more. If its member fails, it goes on at another one. --timeout limits",
            "only how long it may take to begin, except with --count.",
            "",
            "Across partitions, each has revisions of its own. Lines of --progress then end with a",
            "token for --after. With '-o json', the last change of each revision has one too.",
            "",
            "If the changes at --from were compacted away, the watch fails. With --coalesce it",
            "prints the current keys instead, and then goes on with changes:",
            "  R RESET            forget all keys: the state at revision R follows",
            "  M STATE KEY VALUE  one line for each key; M is the revision of its last change",
            "  R LIVE             the state is complete: changes follow",
            "",
            "Examples:",
            "  kvctl watch greeting                        every change from now on",
            "  kvctl watch --prefix user/ --from 42        from revision 42 on, then new ones",
            "  kvctl watch --range a m --filter delete     only puts",
            "  kvctl watch greeting --count 1 --timeout 1m   wait a minute for one change",
            "  kvctl watch --prefix '' --progress 10s      say at least every 10s how far it is",
            "  kvctl watch --prefix '' --from 42 --coalesce"
        })
public final class WatchCommand extends Subcommand {

    enum Filter {
        put,
        delete
    }

    @Mixin private KeyOptions named;

    @Option(
            names = {"--from-revision", "--from"},
            paramLabel = "R",
            description = "The first revision to show. Default: 0, which shows changes from now on")
    private long from;

    @Option(
            names = "--after",
            paramLabel = "TOKEN",
            description = "In a partitioned keyspace: go on after the token of an earlier watch.")
    private Optional<String> after;

    @Option(
            names = "--prev",
            description = "Also print the value that each change replaced or deleted.")
    private boolean previous;

    @Option(
            names = "--filter",
            paramLabel = "KIND",
            description = "Leave out these changes: ${COMPLETION-CANDIDATES}.")
    private Optional<Filter> filter;

    @Option(
            names = "--progress",
            paramLabel = "TIME",
            description =
                    "While nothing changes, print a line 'R PROGRESS' at least this often: all"
                            + " changes up to revision R have been printed.")
    private Optional<Duration> progress;

    @Option(
            names = "--coalesce",
            description =
                    "If changes were compacted away, print the current keys instead of failing.")
    private boolean coalesces;

    @Option(
            names = "--count",
            paramLabel = "N",
            description =
                    "End after N changes. If --timeout is given and ends before, the exit code is"
                            + " 3.")
    private Optional<Long> count;

    /** How many more changes to print before the command ends. */
    private long missing = Long.MAX_VALUE;

    @Override
    public Set<SharedOption> uses() {
        return SharedOption.ofRequests(
                SharedOption.KEYSPACE, SharedOption.CONSISTENCY, SharedOption.MAX_STALENESS);
    }

    @Override
    protected int run(KvClient client) throws IOException {
        WatchQuery query = orUsageError(this::query);
        interruption().interruptWhenReaderExits();
        try {
            return coalesces ? coalesce(client, query) : watch(client, query);
        } catch (KvException why) {
            if (why.reason() == Reason.CANCELLED && wasInterrupted()) {
                return interruption().exitCodeOfPrinting();
            }
            streams().flush();
            if (why.reason() != Reason.CANCELLED || count.isEmpty()) throw why;
            String late = missing + " of " + count.get() + " changes did not come in time";
            printError("DEADLINE_PASSED", late);
            return ExitCode.UNREACHABLE;
        }
    }

    private int watch(KvClient client, WatchQuery query) throws IOException {
        Optional<Token> token = after.map(text -> orUsageError(() -> Token.parse(text)));
        try (Watch watch =
                token.isPresent() ? client.resumeWatch(query, token.get()) : client.watch(query)) {
            closeAtTimeout(watch::close);
            while (missing > 0) show(watch.next(), watch::token);
        }
        return ExitCode.DONE;
    }

    private int coalesce(KvClient client, WatchQuery query) throws IOException {
        try (CoalescingWatch watch = client.watchCoalescing(query)) {
            closeAtTimeout(watch::close);
            while (missing > 0) {
                switch (watch.next()) {
                    case CoalescedUpdate.Changed(WatchUpdate update) ->
                            show(update, Optional::empty);
                    case CoalescedUpdate.State state -> show(state);
                }
            }
        }
        return ExitCode.DONE;
    }

    /** With --count and an explicit --timeout, closes the watch when the timeout expires. */
    private void closeAtTimeout(Runnable close) {
        if (count.isEmpty() || !isGiven("--timeout")) return;
        long millis = globals().timeout().toMillis();
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS).execute(close);
    }

    private void show(CoalescedUpdate.State state) throws IOException {
        if (state.first()) printMark("reset", state.revision(), state.node());
        for (KeyValue kv : state.kvs()) printState(kv, state.node());
        if (state.last()) printMark("live", state.revision(), state.node());
        streams().flush();
    }

    private WatchQuery query() {
        Keys keys = named.keys();
        if (keys instanceof Keys.Range(Bytes start, Bytes end)
                && !end.isEmpty()
                && start.equals(end)) {
            throw usageError("START equals END, so the range is empty");
        }
        if (after.isPresent()) rejectOptions("with --after", "--from-revision", "--coalesce");
        if (from < 0) throw usageError("--from must be 0 or more, not " + from);
        missing = count.orElse(Long.MAX_VALUE);
        if (missing < 1) throw usageError("--count must be 1 or more, not " + missing);
        WatchQuery query = WatchQuery.of(keys).from(from);
        if (previous) query = query.withPrevious();
        if (filter.isPresent())
            query = query.only(filter.get() == Filter.put ? Kinds.DELETES : Kinds.PUTS);
        return progress.isPresent() ? query.withProgress(progress.get()) : query;
    }

    /** Prints an update and flushes it, so that a reader sees each change at once. */
    private void show(WatchUpdate update, Supplier<Optional<Token>> token) throws IOException {
        if (update.isMark() && progress.isEmpty()) return;
        if (update.isMark()) printProgress(update, token.get());
        for (Iterator<KeyChange> changes = update.changes().iterator();
                changes.hasNext() && missing > 0;
                missing--) {
            KeyChange change = changes.next();
            if (wantsJson())
                printJson(json -> {
                    fields(json, update, change);
                    if (!changes.hasNext()) field(json, token.get());
                });
            else streams().line(text(update.revision(), change));
        }
        streams().flush();
    }

    private void printProgress(WatchUpdate mark, Optional<Token> token) throws IOException {
        print(
                mark.revision()
                        + "\tPROGRESS"
                        + token.map(resumeToken -> "\t" + resumeToken).orElse(""),
                json ->
                        field(
                                begin(json, "progress", mark.revision()).field("node", mark.node()),
                                token));
    }

    private static void field(Json json, Optional<Token> token) {
        token.ifPresent(resumeToken -> json.field("token", resumeToken.toString()));
    }

    /**
     * Prints a {@code reset} or {@code live} line. These lines appear with {@code --coalesce}, when
     * changes that the watch has not seen were already compacted. The watch then prints {@code
     * reset}, lists the current keys, prints {@code live}, and continues with individual changes.
     */
    private void printMark(String type, long revision, String node) throws IOException {
        print(
                revision + "\t" + type.toUpperCase(Locale.ROOT),
                json -> begin(json, type, revision).field("node", node));
    }

    private void printState(KeyValue kv, String node) throws IOException {
        long revision = kv.modRevision();
        if (wantsJson())
            printJson(json -> begin(json, "state", revision).fields(kv).field("node", node));
        else streams().line(revision + "\tSTATE\t" + Text.pair(kv.key(), kv.value()));
    }

    private static String text(long revision, KeyChange change) {
        String what =
                switch (change) {
                    case KeyChange.Put put -> "PUT\t" + Text.pair(put.key(), put.kv().value());
                    case KeyChange.Delete delete -> "DELETE\t" + Text.escaped(delete.key());
                };
        String previous = change.previous().map(kv -> "\t" + Text.escaped(kv.value())).orElse("");
        return revision + "\t" + what + previous;
    }

    private static void fields(Json json, WatchUpdate update, KeyChange change) {
        switch (change) {
            case KeyChange.Put put -> begin(json, "put", update.revision()).fields(put.kv());
            case KeyChange.Delete delete ->
                    begin(json, "delete", update.revision()).field("key", delete.key());
        }
        change.previous().ifPresent(kv -> json.object("previous").fields(kv).end());
        json.field("node", update.node());
    }

    private static Json begin(Json json, String type, long revision) {
        return json.field("type", type).field("revision", revision);
    }
}
