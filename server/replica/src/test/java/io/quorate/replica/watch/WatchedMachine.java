package io.quorate.replica.watch;

import static io.quorate.core.access.TestAccounts.key;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.Feeds;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.PurgeRows.PurgePage;
import io.quorate.core.state.mvcc.PurgeRows.PurgeRange;
import io.quorate.core.state.mvcc.WatchSelector;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.store.MemoryStore;
import io.quorate.replica.Idle;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A state machine, the hub of its changes, and turns that the test gives. */
final class WatchedMachine {

    private static final int KEYSPACE = 1;
    private static final int CACHE_BYTES = 1 << 12;

    final KeyValueMachine state = new KeyValueMachine(new MemoryStore(), CACHE_BYTES);
    final ManualWatchPorts steps = new ManualWatchPorts();
    final WatchHub hub;

    /** Another machine that is ahead, or not: what a snapshot may be taken of. */
    private MemoryStore elsewhere = new MemoryStore();

    private final List<Entry> log = new ArrayList<>();

    WatchedMachine(WatchLimits limits) {
        this(limits, Idle.watchShares(limits));
    }

    WatchedMachine(WatchLimits limits, WatchShares shares) {
        hub = new WatchHub(state, steps, limits, shares);
    }

    static Command put(String key, String value) {
        return new Command.Put(KEYSPACE, Bytes.utf8(key), Bytes.utf8(value));
    }

    static Command delete(String key) {
        return new Command.Delete(KEYSPACE, Bytes.utf8(key));
    }

    static WatchSelector key(String key) {
        return WatchSelector.allOf(KeySpan.ofKey(KEYSPACE, Bytes.utf8(key)));
    }

    static WatchSelector range(String from, String to) {
        return WatchSelector.allOf(KeySpan.ofRange(KEYSPACE, Bytes.utf8(from), Bytes.utf8(to)));
    }

    /** Every change of a keyspace. */
    static WatchSelector all(int keyspace) {
        return WatchSelector.allOf(KeySpan.ofRange(keyspace, Bytes.EMPTY, Bytes.EMPTY));
    }

    static Command makeKeyspace(String name) {
        return new Command.CreateKeyspace(
                name, Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
    }

    /** Applies commands in as few batches as the state allows. */
    void apply(Command... commands) {
        List<Entry> batch = new ArrayList<>();
        for (Command command : commands) {
            batch.add(Entry.command(1, log.size() + 1, CommandCodec.encode(command)));
            log.add(batch.getLast());
        }
        for (int done = 0; done < batch.size(); hub.applied())
            done += state.apply(batch.subList(done, batch.size())).orElseThrow().size();
    }

    /** Others commit commands that come here by a snapshot. */
    void install(Command... commands) {
        for (Command command : commands) {
            log.add(Entry.command(1, log.size() + 1, CommandCodec.encode(command)));
        }
        var ahead = new KeyValueMachine(elsewhere, CACHE_BYTES);
        while (ahead.applied().index() < log.size()) {
            assertTrue(
                    ahead.apply(log.subList((int) ahead.applied().index(), log.size()))
                            .isPresent());
        }
        assertTrue(elsewhere.flush());
        state.switchStore(elsewhere.reopened());
        elsewhere = elsewhere.reopened();
        hub.installed();
    }

    /** Compacts the history before a revision, and its rows are gone at once. */
    void compact(long revision) {
        apply(new Command.Compact(revision));
        try (KeyValueView view = state.view()) {
            PurgePage all = view.purgePage(ChangeId.first(0), Integer.MAX_VALUE);
            assertTrue(state.purge(all));
            assertTrue(state.purge(new PurgeRange(ChangeId.first(0), all.next())));
        }
    }

    void turn() {
        hub.turnEnds(1);
    }

    /** Turns and pages until nothing is left to do. */
    void settle() {
        Optional<WatchSignal> page;
        do {
            turn();
            page = steps.read();
            page.ifPresent(hub::handle);
        } while (page.isPresent() || steps.takeTurn());
    }

    /** What a store that has everything shows. */
    List<KeyEvent> all(WatchSelector selector, long from) {
        int all = Integer.MAX_VALUE;
        try (KeyValueView view = state.view()) {
            return Feeds.page(view, selector, ChangeId.first(from), all, all).events();
        }
    }
}
