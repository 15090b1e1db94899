package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Limits;
import io.quorate.core.command.LoadStep;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Selection;
import io.quorate.core.command.Version;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.mvcc.Feeds;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.PurgeRows;
import io.quorate.core.state.mvcc.RangeCursor;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.table.LeaseRows;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;

/** Copies a keyspace with a random history, and compares all that a client can read of both. */
class LoadHistoryTest {

    private static final int SEEDS = 150;
    private static final long[] LEASES = {0, 0, 7, 8};

    @Test
    void aCopyReadsLikeItsSourceAtEachRevisionAfterTheBase() {
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                new Copy(seed).play();
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError("seed " + seed, failure);
            }
        }
    }

    private static final class Copy {
        private final SplittableRandom random;
        private final TxnGroups.Group source = new TxnGroups(TxnGroups.Hardship.NONE).b;
        private final TxnGroups.Group target;
        private final List<Command> log = new ArrayList<>();
        private final List<Outcome> outcomes = new ArrayList<>();
        private long base;

        Copy(long seed) {
            random = new SplittableRandom(seed);
            var hardships = TxnGroups.Hardship.values();
            target = new TxnGroups(hardships[random.nextInt(hardships.length)]).b;
            target.store.separatingFrom(20);
        }

        void play() {
            source.apply(new Command.GrantLease(7, Limits.TTL_NANOS_MAX));
            source.apply(new Command.GrantLease(8, Limits.TTL_NANOS_MAX));
            for (int i = random.nextInt(120); i >= 0; i--) source.apply(anyTxn());
            long last = source.state.revision();
            // Each attempt but the last is given up, perhaps within a revision.
            for (int attempts = random.nextInt(3); attempts >= 0; attempts--) {
                long reached = target.state.loading().map(its -> its.last().revision()).orElse(0L);
                base = reached + random.nextLong(1 + (last - reached) / 2);
                apply(new LoadStep.Begin());
                send(differences(), LoadStep.BaseKeys::new);
                List<LoadStep.Event> events =
                        events(source, base + 1).stream().map(Copy::toLoad).toList();
                send(
                        attempts == 0
                                ? events
                                : events.subList(0, random.nextInt(events.size() + 1)),
                        LoadStep.Events::new);
            }
            send(leases(source), LoadStep.Leases::new);
            apply(new LoadStep.Finish(last));
            purge();
            compare(last);
            replayInOtherBatches();
            for (long lease : leases(source).stream().map(LoadStep.SavedLease::id).toList()) {
                source.apply(new Command.RevokeLease(lease));
                target.apply(new Command.RevokeLease(lease));
                assertEquals(
                        keys(source, source.state.revision()),
                        keys(target, target.state.revision()));
            }
        }

        private Command anyTxn() {
            List<Operation> changes = new ArrayList<>();
            for (int key = random.nextInt(3); key < 6; key += 1 + random.nextInt(4)) {
                Bytes name = Bytes.wrap(new byte[] {'k', (byte) key});
                byte[] value = new byte[random.nextInt(40)];
                random.nextBytes(value);
                long lease = LEASES[random.nextInt(LEASES.length)];
                long ttl = lease == 0 && random.nextInt(4) == 0 ? Limits.TTL_NANOS_MAX : 0;
                changes.add(
                        random.nextInt(12) == 0
                                ? new Command.Delete(source.keyspace, name)
                                : new Command.Put(
                                        source.keyspace,
                                        name,
                                        Bytes.wrap(value),
                                        lease,
                                        ttl,
                                        Previous.LEFT_OUT));
            }
            return new Command.Txn(List.of(), changes, List.of());
        }

        private List<KeyVersion> differences() {
            Map<Bytes, KeyVersion> wanted = new TreeMap<>();
            List<KeyVersion> has = keys(target, target.state.revision());
            for (KeyVersion key : has)
                wanted.put(
                        key.key(), new KeyVersion(key.key(), new Version(Bytes.EMPTY, 0, 0, 0, 0)));
            for (KeyVersion key : keys(source, base)) wanted.put(key.key(), key);
            return wanted.values().stream().filter(key -> !has.contains(key)).toList();
        }

        private static LoadStep.Event toLoad(KeyEvent event) {
            return new LoadStep.Event(
                    event.change().revision(),
                    event.change().ordinal(),
                    event.key(),
                    event.version().map(Version::value),
                    event.version().map(Version::lease).orElse(0L));
        }

        /** Sends the items in pieces, which often begin with some that were sent before. */
        private <T> void send(List<T> items, Function<List<T>, LoadStep> step) {
            for (int done = 0; done < items.size(); ) {
                int from = Math.max(0, done - random.nextInt(3));
                done = Math.min(items.size(), done + 1 + random.nextInt(12));
                assertEquals(
                        new Outcome.Loaded(done - from),
                        apply(step.apply(items.subList(from, done))));
            }
        }

        private Outcome apply(LoadStep step) {
            log.add(new Command.Load(target.keyspace, "source", base, step));
            assertEquals(Optional.empty(), Limits.whyInvalid(log.getLast()));
            outcomes.add(target.apply(log.getLast()));
            return assertInstanceOf(Outcome.Loaded.class, outcomes.getLast());
        }

        private void purge() {
            try (KeyValueView view = target.state.view()) {
                var page = view.purgePage(ChangeId.first(0), Integer.MAX_VALUE);
                assertTrue(target.state.purge(page));
                assertTrue(
                        target.state.purge(
                                new PurgeRows.PurgeRange(ChangeId.first(0), page.next())));
            }
        }

        private void compare(long last) {
            for (long at = base + 1; at <= last; at++)
                assertEquals(keys(source, at), keys(target, at));
            assertEquals(keys(source, last), keys(target, target.state.revision()));
            assertEquals(events(source, base + 1), events(target, base + 1));
            assertEquals(leases(source), leases(target));
            assertEquals(
                    source.state.keyspaces().named("b").map(Keyspace::usage),
                    target.state.keyspaces().named("b").map(Keyspace::usage));
            try (KeyValueView view = target.state.view()) {
                StoredValues.requireNoOrphans(view.store(), view.compactedRevision());
            }
        }

        /** A replica without stubs, that is offered all entries at once, comes to the same. */
        private void replayInOtherBatches() {
            KeyValueMachine other = new TxnGroups(TxnGroups.Hardship.NONE).b.state;
            List<Entry> entries = new ArrayList<>();
            for (Command command : log)
                entries.add(
                        Entry.command(
                                1,
                                other.applied().index() + entries.size() + 1,
                                CommandCodec.encode(command)));
            List<Outcome> found = new ArrayList<>();
            while (found.size() < entries.size())
                found.addAll(
                        other.apply(entries.subList(found.size(), entries.size())).orElseThrow());
            assertEquals(outcomes, found);
            assertEquals(target.state.digest(), other.digest());
        }

        private static List<KeyVersion> keys(TxnGroups.Group group, long at) {
            try (KeyValueView view = group.state.view();
                    RangeCursor keys =
                            view.rangeAt(
                                    group.keyspace, Bytes.EMPTY, Bytes.EMPTY, at, Selection.ALL)) {
                return keys.next(Long.MAX_VALUE, Integer.MAX_VALUE).versions();
            }
        }

        private static List<KeyEvent> events(TxnGroups.Group group, long from) {
            var all =
                    new WatchSelector(
                            KeySpan.ofKeyspace(group.keyspace),
                            WatchSelector.Kinds.ALL,
                            Previous.WANTED);
            try (KeyValueView view = group.state.view()) {
                return Feeds.page(
                                view,
                                all,
                                ChangeId.first(from),
                                Integer.MAX_VALUE,
                                Integer.MAX_VALUE)
                        .events();
            }
        }

        private static List<LoadStep.SavedLease> leases(TxnGroups.Group group) {
            try (KeyValueView view = group.state.view()) {
                return LeaseRows.saved(view.store(), group.keyspace);
            }
        }
    }
}
