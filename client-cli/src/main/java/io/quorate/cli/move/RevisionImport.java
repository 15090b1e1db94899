package io.quorate.cli.move;

import io.quorate.cli.base.Interruption;
import io.quorate.cli.move.SourceCheck.Verdict;
import io.quorate.cli.move.source.EtcdHistory;
import io.quorate.cli.move.source.MoveException;
import io.quorate.cli.move.source.MoveException.Why;
import io.quorate.cli.output.ErrorMessages;
import io.quorate.client.Groups;
import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceLoader;
import io.quorate.client.KeyspaceLoader.Comparison;
import io.quorate.client.KeyspaceLoader.Event;
import io.quorate.client.KeyspaceState;
import io.quorate.client.Keyspaces;
import io.quorate.client.KvException;
import io.quorate.client.core.Reason;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Copies etcd's keys, with their revisions, into a keyspace. Until the copy is finished, the
 * keyspace is "loading", which means closed to clients.
 *
 * <p>The import's progress is stored in the keyspace, not in kvctl, and is read again at the start
 * of each attempt. So while one kvctl process keeps copying changes with {@code --follow}, a second
 * process can finish the import.
 */
final class RevisionImport {

    /** The most consecutive restarts of the copy. */
    private static final int RESTARTS_MAX = 3;

    /**
     * The most times that {@code finish} tries to catch up with etcd. One try may not be enough:
     * even with its writers stopped, etcd keeps deleting keys as their leases expire.
     */
    private static final int CATCH_UPS_MAX = 10;

    /**
     * How long to wait for a watch event while etcd reports a higher revision than the copy has
     * reached. Without a limit the wait could last forever, because etcd may have skipped
     * revisions, and sends no events for those.
     */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    private static final Duration REPORT_PERIOD = Duration.ofSeconds(1);
    private static final Duration POLL = Duration.ofMillis(100);

    interface Listener {
        /**
         * Reports progress: the copy is complete up to {@code revision}, and etcd is at revision
         * {@code newest}.
         */
        void lag(long revision, long newest) throws IOException;

        /** Reports a problem that does not stop the import. */
        void note(String text);
    }

    /**
     * The result of a finished import.
     *
     * @param baseRevision the etcd revision at which all keys were first copied
     * @param revision the last etcd revision that was copied
     * @param newRevision the keyspace's revision once it is open to clients
     */
    record Finished(long baseRevision, long revision, long newRevision, long keys, long leases) {}

    private final Keyspaces keyspaces;
    private final Keyspace target;
    private final EtcdHistory etcd;
    private final Interruption interruption;
    private final Listener listener;

    private boolean isLoading;
    private boolean isFinishSent;

    /**
     * Whether the keys imported so far are known to come from the etcd cluster that this process is
     * connected to. True once this process has started the import itself, or has checked that an
     * earlier import used the same etcd.
     */
    private boolean knowsSource;

    private int restarts;

    /** Whether the next attempt must begin again at etcd's newest revision. */
    private boolean mustRestart;

    /** Writes etcd's keys into the keyspace; empty until an attempt starts or resumes the copy. */
    private Optional<KeyspaceLoader> loader = Optional.empty();

    private boolean isMerging;
    private long lastPutRevision;
    private long lastEventNanos;

    RevisionImport(
            Keyspaces keyspaces,
            KeyspaceState state,
            EtcdHistory etcd,
            Interruption interruption,
            Listener listener) {
        this.keyspaces = keyspaces;
        this.target = state.keyspace();
        this.etcd = etcd;
        this.interruption = interruption;
        this.listener = listener;
        Optional<String> source = state.loading().map(KeyspaceState.Progress::source);
        if (source.isPresent() && !source.get().equals(etcd.name()))
            throw unfit(target, "is loading from " + source.get() + ", and this is " + etcd.name());
        this.isLoading = source.isPresent();
    }

    /**
     * Checks that the keyspace can import etcd's keys with their revisions, and throws if not. The
     * keyspace must have its own consensus group. It must also be empty, unless an import or
     * restore into it is unfinished.
     */
    static void checkFits(KeyspaceState state) {
        Keyspace keyspace = state.keyspace();
        if (keyspace.ring().isPresent())
            throw unfit(keyspace, "is a quorum keyspace, which has no revisions");
        if (keyspace.group() == Groups.FIRST)
            throw unfit(keyspace, "shares the revisions of group 1");
        if (state.loading().isEmpty() && keyspace.keys() > 0) throw unfit(keyspace, "is not empty");
    }

    private static MoveException unfit(Keyspace keyspace, String why) {
        return new MoveException(
                Why.UNFIT_KEYSPACE,
                "the keyspace "
                        + keyspace.name()
                        + " "
                        + why
                        + ": import into one that 'kvctl keyspace create NAME --group new'"
                        + " has made");
    }

    /**
     * Whether the keyspace was closed to clients for the import ("loading") when this process last
     * saw it.
     */
    boolean isLoading() {
        return isLoading;
    }

    /**
     * Whether this process has sent the final request, which ends the import and opens the keyspace
     * to clients. If so, the keyspace may be open even if the request returned an error.
     */
    boolean isFinishSent() {
        return isFinishSent;
    }

    /**
     * Keeps copying etcd's changes until another process ends the import and opens the keyspace to
     * clients. Retries while etcd or the cluster is unavailable.
     */
    void follow() throws IOException {
        String lastProblem = "";
        while (true) {
            try {
                Optional<EtcdHistory.Events> resumed = resume();
                if (resumed.isEmpty()) return;
                lastProblem = "";
                try (EtcdHistory.Events events = resumed.get()) {
                    follow(events);
                }
            } catch (KvException | MoveException failure) {
                MoveException.check(interruption::isInterrupted);
                if (!mayPass(failure)) {
                    prepareRestart(failure);
                    continue;
                }
                if (!words(failure).equals(lastProblem))
                    listener.note(words(failure) + "; trying again");
                lastProblem = words(failure);
                etcd.reconnect();
                MoveException.check(() -> interruption.await(REPORT_PERIOD));
            }
        }
    }

    private void follow(EtcdHistory.Events events) throws IOException {
        long newest = 0;
        for (long reportNanos = System.nanoTime(); ; apply(events, newest)) {
            if (System.nanoTime() - reportNanos < 0) continue;
            reportNanos = System.nanoTime() + REPORT_PERIOD.toNanos();
            if (state().loading().isEmpty()) return;
            if (events.complete() >= newest && newest > 0) restarts = 0;
            newest = etcd.revision();
            listener.lag(events.complete(), newest);
        }
    }

    /**
     * Copies the remaining changes, and opens the keyspace to clients. Returns empty if another
     * process has already opened it.
     *
     * @param quiet how long etcd must go without a put, to show that its writers have stopped
     */
    Optional<Finished> finish(Duration quiet) {
        while (true) {
            try {
                Optional<EtcdHistory.Events> resumed = resume();
                if (resumed.isEmpty()) return Optional.empty();
                try (EtcdHistory.Events events = resumed.get()) {
                    return Optional.of(finish(events, quiet));
                }
            } catch (KvException | MoveException failure) {
                prepareRestart(failure);
            }
        }
    }

    private Finished finish(EtcdHistory.Events events, Duration quiet) {
        KeyspaceLoader load = loader.orElseThrow();
        // Catch up twice. The first round may take long, and copies only up to the revision that
        // etcd had when the round began. The second round copies the writes made since.
        catchUp(events);
        catchUp(events);
        long stopped = events.complete();
        long quietNanos = System.nanoTime() + quiet.toNanos();
        Map<Long, Duration> leases = etcd.leases();
        boolean isEqual = false;
        for (int round = 0; round < CATCH_UPS_MAX && lastPutRevision <= stopped; round++) {
            long last = events.complete();
            if (!isEqual) {
                Comparison comparison = load.compare(etcd.keys(last));
                isEqual = comparison.differences() == 0;
                // The copy was compared with etcd as of revision 'last'. If etcd has moved on
                // since, a difference is not an error: a second kvctl process, running with
                // --follow, might already have copied the newer changes.
                if (!isEqual && etcd.revision() == last)
                    throw new MoveException(
                            Why.CANNOT_RESUME,
                            "the copy differs from etcd in "
                                    + MoveCommand.keys(comparison.differences()));
            }
            while (lastPutRevision <= stopped && System.nanoTime() - quietNanos < 0)
                apply(events, events.complete());
            catchUp(events);
            if (!isEqual || events.complete() != last) continue;
            load.leases(leases);
            long keys = state().keyspace().keys();
            isFinishSent = true;
            return new Finished(load.baseRevision(), last, load.finish(last), keys, leases.size());
        }
        throw new MoveException(
                Why.ETCD_IS_WRITTEN,
                "etcd went from revision "
                        + stopped
                        + " to "
                        + events.complete()
                        + " meanwhile: stop etcd's writers");
    }

    /** Applies events up to the revision that etcd has now. */
    private void catchUp(EtcdHistory.Events events) {
        long newest = etcd.revision();
        lastEventNanos = System.nanoTime();
        while (events.complete() < newest) apply(events, newest);
    }

    /**
     * Writes to the keyspace the changes that the watch on etcd has delivered so far.
     *
     * @param newest a revision that etcd is known to have reached
     */
    private void apply(EtcdHistory.Events events, long newest) {
        MoveException.check(interruption::isInterrupted);
        List<Event> taken = events.take(POLL);
        loader.orElseThrow().apply(taken);
        for (Event event : taken)
            if (event.kv().version() > 0) lastPutRevision = event.kv().modRevision();
        if (!taken.isEmpty() || events.complete() >= newest) lastEventNanos = System.nanoTime();
        if (System.nanoTime() - lastEventNanos < SILENCE_MAX.toNanos()) return;
        long missing = events.complete() + 1;
        throw new MoveException(
                Why.CANNOT_RESUME,
                "etcd is at revision "
                        + etcd.revision()
                        + ", but sent no event of revision "
                        + missing);
    }

    /**
     * Starts or resumes the import, and returns a watch of the etcd events that remain to be
     * copied. If necessary, first copies all of etcd's keys at a revision that etcd has not
     * compacted away. Returns empty if the import is already finished.
     */
    private Optional<EtcdHistory.Events> resume() {
        loader = Optional.empty();
        isFinishSent = false;
        KeyspaceState state = state();
        if (isLoading && state.loading().isEmpty()) return Optional.empty();
        etcd.checkLeases();
        long oldest = etcd.oldestRevision();
        long newest = etcd.revision();
        // A keyspace revision above etcd's does not prove that the keyspace has been written to. A
        // new keyspace can start at a high revision, for example if it reuses the name of a deleted
        // keyspace. So treat a revision above etcd's as 0, and try the import. If the keyspace does
        // have writes in its MVCC history, the cluster will refuse the import.
        long own = state.header().revision() > newest ? 0 : state.header().revision();
        long reached = state.loading().map(KeyspaceState.Progress::revision).orElse(own);
        if (reached > newest)
            throw unfit(target, "is at revision " + reached + ", and etcd only at " + newest);
        state.loading().ifPresent(load -> checkSource(load, oldest));
        // An interrupted copy can continue only if etcd still has all the events that it needs.
        // etcd is compacted at revision 'oldest', and the copy is at revision 'reached'.
        // - If the copy has applied no watch events yet, it needs only the revisions after
        //   'reached'. So reached >= oldest is enough.
        // - Otherwise the copy might have applied only part of revision 'reached', and must
        //   read that revision again. This needs reached > oldest, because compaction also drops
        //   the delete events of revision 'oldest' itself.
        Optional<KeyspaceState.Progress> usable =
                state.loading()
                        .filter(load ->
                                !mustRestart && reached >= oldest + (hasEvents(load) ? 1 : 0));
        long base = mustRestart ? newest : Math.max(oldest, reached);
        KeyspaceLoader load =
                usable.isPresent()
                        ? keyspaces.continueLoad(target, usable.get())
                        : keyspaces.beginLoad(target, etcd.name(), base);
        loader = Optional.of(load);
        isLoading = true;
        knowsSource = true;
        mustRestart = false;
        isMerging = usable.filter(RevisionImport::hasEvents).isEmpty();
        long first = isMerging ? load.baseRevision() + 1 : reached;
        if (isMerging) load.merge(etcd.keys(load.baseRevision()));
        isMerging = false;
        lastEventNanos = System.nanoTime();
        return Optional.of(etcd.events(first));
    }

    /**
     * Throws unless this etcd is the one from which the import began, so that keys of two etcd
     * clusters are never mixed.
     */
    private void checkSource(KeyspaceState.Progress load, long oldest) {
        var verdict = SourceCheck.of(keyspaces.continueLoad(target, load).keys(), etcd, oldest);
        if (verdict == Verdict.SAME || (verdict == Verdict.UNKNOWN && knowsSource)) return;
        String why =
                verdict == Verdict.OTHER
                        ? " is loading from another etcd with the same cluster id, since this one"
                                + " never had some of its keys"
                        : " may be loading from another etcd with the same cluster id, since this"
                                + " one has none of the keys that were compared";
        throw new MoveException(
                Why.UNFIT_KEYSPACE,
                "the keyspace "
                        + target.name()
                        + why
                        + ": check --from-etcd, or delete the keyspace and import again");
    }

    private static boolean hasEvents(KeyspaceState.Progress load) {
        return load.revision() > load.baseRevision();
    }

    private KeyspaceState state() {
        KeyspaceState state = keyspaces.state(target.name());
        if (state.keyspace().id() == target.id()) return state;
        throw new MoveException(
                Why.KEYSPACE_NOT_FOUND, "the keyspace " + target.name() + " was deleted meanwhile");
    }

    /**
     * After a failed attempt, decides whether the next one resumes the copy or starts over at
     * etcd's newest revision. Rethrows the failure if another attempt cannot help.
     */
    private void prepareRestart(RuntimeException failure) {
        boolean isRefused =
                failure instanceof KvException why
                        && (why.reason() == Reason.INVALID || why.reason() == Reason.KEYSPACE_FULL);
        boolean isLost = failure instanceof MoveException why && why.why() == Why.CANNOT_RESUME;
        if (!isLoading || !(isRefused || isLost)) throw failure;
        KeyspaceState state = state();
        Optional<KeyspaceState.Progress> now = state.loading();
        if (now.isEmpty()) return;
        // Restarting the copy frees no space in the keyspace's MVCC history, so it cannot help if
        // the history is at its limit.
        boolean isHistoryFull =
                state.historyBytesMax() > 0 && state.historyBytes() >= state.historyBytesMax();
        if (++restarts > RESTARTS_MAX || (isRefused && isHistoryFull)) throw failure;
        boolean isOvertaken =
                loader.isEmpty()
                        || now.get().baseRevision() != loader.get().baseRevision()
                        || (isMerging && hasEvents(now.get()))
                        || isFinishSent;
        if (isOvertaken) return;
        // If the cluster refused a key during the initial copy, allow only one restart. A restart
        // copies from etcd's newest revision, so it helps only if the refused key has been deleted
        // from etcd since.
        if (isRefused && isMerging && restarts > 1) throw failure;
        mustRestart = true;
        listener.note(words(failure) + "; beginning again at etcd's newest revision");
    }

    private static boolean mayPass(RuntimeException failure) {
        if (failure instanceof KvException why) return why.reason().mayPass();
        return failure instanceof MoveException why && why.why() == Why.ETCD_UNREACHABLE;
    }

    private static String words(RuntimeException failure) {
        return failure instanceof KvException why ? ErrorMessages.cause(why) : failure.getMessage();
    }
}
