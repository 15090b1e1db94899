package io.quorate.simulation.model;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.access.Accounts;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Fence;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Query;
import io.quorate.core.command.Rejection;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.placement.Sites;
import io.quorate.core.placement.Zones;
import io.quorate.simulation.client.Operation;
import io.quorate.simulation.client.SimulatedWatcher;
import io.quorate.simulation.client.WrittenValues;
import io.quorate.simulation.world.RestoreGap;
import io.quorate.verify.watch.Change;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * The reference model of the state machine: a second, simpler implementation of the committed
 * commands. It knows what the callers of a run ask for, and nothing else.
 */
public final class StateModel {

    private final LeaseModel leases = new LeaseModel();
    private final KeyVersionsModel keys = new KeyVersionsModel();
    private final List<Change> changes = new ArrayList<>();
    private final CompactionModel past = new CompactionModel();
    private final FenceModel fences = new FenceModel();
    private final KeyspacesModel keyspaces = new KeyspacesModel(leases);
    private final UsersModel users = new UsersModel(this);
    private final TxnModel txns = new TxnModel(this);
    private ClientTableModel clients = new ClientTableModel();
    private CommandOutcomes commands = new CommandOutcomes();
    private ModelListeners listeners;
    private Members members = Members.NONE;
    private boolean hasMultiTxns;
    private long revision;
    private long time;
    private long idBase;
    private List<Long> lastWrites = List.of();

    StateModel(
            ModelWriteListener listener,
            ClientTableModel.Listener numbered,
            LeaseModel.Listener leased) {
        listeners = new ModelListeners(listener, numbered, leased);
    }

    /** Begins as the group of a home, which has a range of ids of its own. */
    public void found(KeyspaceLocation home, StateModel first) {
        users.follow(first.users);
        txns.follow(first.txns);
        keyspaces.found(home.keyspace());
        idBase = (home.group().value() + 1L) << 38;
    }

    /** A group of one member may be a sole survivor's, so it skips transaction numbers. */
    void membersAre(Members now) {
        members = now;
        keyspaces.directory().membersAre(now);
        if (now.ids().size() == 1 && hasMultiTxns) txns.skipNumbers();
    }

    private void versionIs(int version) {
        if (hasMultiTxns || version < ClusterVersion.WITH_MULTI_TXNS) return;
        hasMultiTxns = true;
        if (members.ids().size() == 1 && !members.removed().isEmpty()) txns.skipNumbers();
    }

    /** Begins with the commands that a backup contains, and does what a restore does. */
    void restore(Map<LogId, Command> saved, RestoreGap gap, StateModel old) {
        ModelListeners present = listeners;
        listeners = ModelListeners.NONE;
        users.restore(old.users, () -> txns.restore(old.txns, () -> saved.forEach(this::apply)));
        listeners = present;
        revision = gap.end();
        clients = new ClientTableModel();
        commands = new CommandOutcomes();
        keyspaces.skip(RestoreGap.KEYSPACES);
    }

    public long revision() {
        return revision;
    }

    /** A change of rights makes a revision. */
    void nextRevision() {
        revision++;
    }

    /** The time of the log. */
    long time() {
        return time;
    }

    public TxnModel txns() {
        return txns;
    }

    public UsersModel users() {
        return users;
    }

    /** The operations that the last command has put something for. */
    List<Long> lastWrites() {
        return lastWrites;
    }

    /** Those of the default keyspace. */
    public KeyVersionsModel keys() {
        return keys;
    }

    public ClientTableModel clients() {
        return clients;
    }

    public LeaseModel leases() {
        return leases;
    }

    /** Those beside the default one. */
    public KeyspacesModel keyspaces() {
        return keyspaces;
    }

    /** What became of what is no change of keys in the default keyspace. */
    public CommandOutcomes commands() {
        return commands;
    }

    /** The first revision that can be read. */
    public long compacted() {
        return past.floor();
    }

    /** The next command is carried out. */
    void apply(LogId id, Command command) {
        lastWrites = List.of();
        if (command instanceof Command.By request) users.apply(id, request);
        else if (command instanceof Command.SetRights(Accounts copy)) users.copy(id, copy);
        else if (TxnModel.isMeant(command)) txns.apply(id, command);
        else if (KeyspacesModel.areMeant(command)) inKeyspaces(id, command);
        else inDefault(id, command);
    }

    /**
     * Carries out a command that changes no key of the default keyspace, and says what came of it.
     */
    Outcome outcome(LogId id, Command command) {
        apply(id, command);
        return commands.last();
    }

    private void inKeyspaces(LogId id, Command command) {
        Optional<Rejection> refusal =
                txns.blocks(command) ? Optional.of(new Rejection.KeyLocked()) : stale(command);
        Outcome outcome =
                refusal.isPresent()
                        ? new Outcome.Refused(refusal.get())
                        : keyspaces.apply(command, id, time, revision);
        commands.addOutcome(command, outcome);
        revision = Math.max(revision, KeyspacesModel.revision(outcome));
    }

    /** Makes the changes of a part. Its compares must hold as they did at its vote. */
    void applyVoted(LogId id, Command.Txn changes) {
        Outcome outcome = keyspaces.apply(changes, id, time, revision);
        InvariantViolation.require(
                outcome instanceof Outcome.Txn done && done.branch() == Outcome.Branch.SUCCESS,
                "%s comes to %s after its vote",
                changes,
                outcome);
        revision = KeyspacesModel.revision(outcome);
    }

    private void inDefault(LogId id, Command command) {
        var effect = new Effect(id);
        switch (command) {
            case Command.Change change -> write(effect, change);
            case Command.Fenced fenced -> write(effect, fenced);
            case Command.Once once -> once(effect, once);
            case Command.Clock clock ->
                    advanceTime(effect, clock.nanos(), now -> leases.due(now).stream().toList());
            case Command.ExpireLeases due -> advanceTime(effect, due.nanos(), leases::allDue);
            case Command.RegisterClient register ->
                    commands.addOutcome(
                            command, clients.register(idBase + id.index(), register, time));
            case Command.KeepAliveClient keep ->
                    commands.addOutcome(command, clients.keep(keep.client(), time));
            case Command.UnregisterClient forget ->
                    commands.addOutcome(command, clients.forget(forget.client()));
            case Command.GrantLease grant ->
                    commands.addOutcome(
                            command, leases.grant(grant, idBase + id.index(), id.term(), time));
            case Command.KeepAliveLease keep ->
                    commands.addOutcome(command, leases.keep(keep.lease(), time));
            case Command.LeaseTimeToLive look ->
                    commands.addOutcome(command, leases.look(look.lease(), time));
            case Command.RevokeLease revoke ->
                    commands.addOutcome(command, revoke(effect, revoke.lease()));
            case Command.CompareDigests _,
                    Command.RecordRevision _,
                    Command.KeepState _,
                    Command.BeginHistory _,
                    Command.SetHistoryId _ -> {}
            case Command.RaiseVersion(int raised) -> versionIs(raised);
            case Command.ChangeRing change -> keyspaces.directory().changed(change);
            case Command.SetZones(Zones zones) -> keyspaces.directory().zonesAre(zones);
            case Command.ChangePlacement(PlacementChange change) ->
                    keyspaces.directory().changed(change);
            case Command.RecordLosses _, Command.AdoptDirectory _ -> {}
            case Command.SetSites(Sites sites) -> keyspaces.directory().sitesAre(sites);
            case Command.Compact compact -> past.compact(compact, revision);
            case Command.CompactOlder older -> past.compact(older, time, revision);
            case Command.BulkDelete _,
                    Command.MultiTxn _,
                    Command.TxnStep _,
                    Command.CreateKeyspace _,
                    Command.CreateRoutedKeyspace _,
                    Command.CreatePartitionedKeyspace _,
                    Command.AlterKeyspace _,
                    Command.AlterRing _,
                    Command.DeleteKeyspace _,
                    Command.SkipRevisions _,
                    Command.Load _,
                    Command.HoldHistory _,
                    Command.By _,
                    Command.ChangeAccounts _,
                    Command.SetRights _ ->
                    throw new AssertionError(command);
        }
        revision = effect.revision();
        lastWrites = List.copyOf(effect.operations);
        for (long operation : effect.operations) listeners.writes().tookEffect(operation, revision);
    }

    private void write(Effect effect, Command.Write write) {
        Command.Change change = CommandParts.change(write);
        Optional<Rejection> refusal = refusal(effect, write);
        boolean isWhole = write instanceof Command.Fenced || change instanceof Command.Txn;
        if (refusal.isPresent())
            listeners.writes().refused(CommandParts.operation(change), refusal.get());
        else if (isWhole) {
            listeners.writes().carriedOut(CommandParts.operation(change), effect.change(change));
        } else effect.change(change);
    }

    /** Why a change is not done. */
    private Optional<Rejection> refusal(Effect effect, Command.Write write) {
        return stale(write).or(() -> effect.refusal(CommandParts.change(write)));
    }

    private Optional<Rejection> stale(Command command) {
        if (!(command instanceof Command.Fenced(Fence fence, _))) return Optional.empty();
        long created =
                fence.keyspace() == Keyspaces.DEFAULT
                        ? keys.live(fence.key()).map(KeyVersionsModel.Entry::created).orElse(0L)
                        : keyspaces.created(new Keys.One(fence.keyspace(), fence.key()));
        return fences.objection(fence, created);
    }

    /** Whoever leads has applied all that those before him said of the time. */
    private void advanceTime(Effect effect, long nanos, LongFunction<List<Long>> due) {
        InvariantViolation.require(
                nanos >= time, "the time of the log is %d, and goes back to %d", time, nanos);
        time = nanos;
        clients.expire(time, listeners.numbered());
        List<Long> ended = leases.postponeLocked(due.apply(time), txns::keeps, time);
        if (!ended.isEmpty()) listeners.leased().ended(ended, end(effect, ended));
        keyspaces.removeRows();
    }

    private Outcome revoke(Effect effect, long lease) {
        if (!leases.isLive(lease)) return LeaseModel.unknown(lease);
        LeaseModel.Taken taken = end(effect, List.of(lease));
        listeners.leased().revoked(taken);
        return new Outcome.Deleted(taken.revision(), taken.keys().size() + taken.ofOthers());
    }

    private LeaseModel.Taken end(Effect effect, List<Long> ended) {
        List<Bytes> ofDefault = new ArrayList<>();
        int ofOthers = 0;
        int ofGone = 0;
        for (long lease : ended) {
            if (leases.isOlderThan(effect.id.term(), lease)) listeners.leased().outlivedALeader();
            for (Keys.One key : leases.end(lease)) {
                if (key.keyspace() == Keyspaces.DEFAULT) {
                    effect.remove(key.key());
                    ofDefault.add(key.key());
                } else if (keyspaces.remove(key, revision + 1)) {
                    effect.isOne = true;
                    ofOthers++;
                } else {
                    ofGone++;
                }
            }
        }
        return new LeaseModel.Taken(ofDefault, ofOthers, ofGone, effect.revision());
    }

    private void once(Effect effect, Command.Once once) {
        switch (clients.decide(once, time)) {
            case ClientTableModel.Verdict.Do _ -> {
                var write = (Command.Write) CommandCodec.decode(once.change());
                Command.Change change = CommandParts.change(write);
                Optional<Rejection> refusal = refusal(effect, write);
                clients.did(once);
                if (refusal.isPresent()) {
                    listeners.writes().refused(CommandParts.operation(change), refusal.get());
                } else {
                    listeners
                            .numbered()
                            .done(once.client(), once.sequence(), effect.change(change));
                }
            }
            case ClientTableModel.Verdict.Again _ ->
                    listeners.numbered().again(once.client(), once.sequence());
            case ClientTableModel.Verdict.Refuse(Rejection why) ->
                    listeners.numbered().refused(once.client(), once.sequence(), why);
        }
    }

    /** All that one command does: one revision, at most. */
    private final class Effect {

        private final LogId id;
        private final List<Long> operations = new ArrayList<>();
        private int forATime;
        private boolean isOne;

        Effect(LogId id) {
            this.id = id;
        }

        long revision() {
            return isOne ? StateModel.this.revision + 1 : StateModel.this.revision;
        }

        /** Why a change is not done: it is to hang on a lease that is not. */
        Optional<Rejection> refusal(Command.Change change) {
            List<Command.Put> puts =
                    switch (change) {
                        case Command.Put put -> List.of(put);
                        case Command.Delete _ -> List.of();
                        case Command.Txn txn -> CommandParts.puts(taken(txn));
                    };
            return puts.stream()
                    .map(Command.Put::lease)
                    .filter(lease -> lease != 0 && !leases.isLive(lease))
                    .findFirst()
                    .map(Rejection.UnknownLease::new);
        }

        private List<io.quorate.core.command.Operation> taken(Command.Txn txn) {
            return txn.compares().stream().allMatch(this::holds) ? txn.success() : txn.failure();
        }

        Operation.Reply change(Command.Change change) {
            return switch (change) {
                case Command.Put put -> put(put);
                case Command.Delete delete -> delete(delete);
                case Command.Txn txn -> txn(txn);
            };
        }

        private Operation.Reply put(Command.Put put) {
            isOne = true;
            Optional<KeyVersionsModel.Entry> before = keys.live(put.key());
            long operation = WrittenValues.operation(put.value());
            if (!operations.contains(operation)) operations.add(operation);
            add(
                    put.key(),
                    new KeyVersionsModel.Entry(
                            revision(),
                            id.term(),
                            before.map(KeyVersionsModel.Entry::created).orElse(revision()),
                            before.map(KeyVersionsModel.Entry::writes).orElse(0L) + 1,
                            put.ttlNanos() == 0 ? put.lease() : lease(put, operation),
                            Optional.of(put.value())));
            return new Operation.Reply.Done(revision());
        }

        private long lease(Command.Put put, long operation) {
            long lease = leases.grantOfOneKey(id, forATime++, put.ttlNanos(), time);
            listeners.leased().made(lease, operation, put.ttlNanos());
            return lease;
        }

        private Operation.Reply delete(Command.Delete delete) {
            if (delete.keys() instanceof Keys.Range range) return deleteAll(range);
            Bytes key = CommandParts.only(delete.keys());
            boolean isThere = keys.live(key).isPresent();
            if (isThere) remove(key);
            return new Operation.Reply.Deleted(revision(), isThere ? 1 : 0);
        }

        private Operation.Reply deleteAll(Keys.Range range) {
            List<KeyVersion> previous = new ArrayList<>();
            for (Bytes key : keys.ever(range.start(), range.endOrEmpty())) {
                keys.live(key)
                        .flatMap(KeyVersionsModel.Entry::version)
                        .ifPresent(version -> previous.add(new KeyVersion(key, version)));
            }
            for (KeyVersion each : previous) remove(each.key());
            return new Operation.Reply.DeletedAll(revision(), previous);
        }

        void remove(Bytes key) {
            isOne = true;
            add(key, new KeyVersionsModel.Entry(revision(), id.term(), 0, 0, 0, Optional.empty()));
        }

        private void add(Bytes key, KeyVersionsModel.Entry entry) {
            leases.moved(
                    new Keys.One(Keyspaces.DEFAULT, key),
                    keys.live(key).map(KeyVersionsModel.Entry::lease).orElse(0L),
                    entry.lease());
            keys.add(key, entry);
            Optional<String> value = entry.value().map(SimulatedWatcher::hex);
            changes.add(new Change(entry.revision(), SimulatedWatcher.text(key), value));
        }

        /** Transactions are of two shapes: puts on a condition, and several steps without one. */
        Operation.Reply txn(Command.Txn txn) {
            boolean holds = txn.compares().stream().allMatch(this::holds);
            List<Operation.Reply> steps = new ArrayList<>();
            for (var operation : holds ? txn.success() : txn.failure()) {
                steps.add(
                        switch (operation) {
                            case Command.Put put -> put(put);
                            case Command.Delete delete -> delete(delete);
                            case Query query -> read(query.keys());
                            case Command.Txn nested -> throw new AssertionError(nested);
                        });
            }
            if (txn.compares().isEmpty()) return new Operation.Reply.Each(revision(), steps);
            if (holds) return steps.getFirst();
            var found = (Operation.Reply.Found) steps.getFirst();
            return new Operation.Reply.Unmet(found.revision(), found.version());
        }

        private Operation.Reply read(Keys which) {
            return switch (which) {
                case Keys.One(int _, Bytes key) ->
                        new Operation.Reply.Found(
                                revision(),
                                keys.live(key).flatMap(KeyVersionsModel.Entry::version),
                                0);
                case Keys.Range _ -> {
                    List<KeyVersion> all = new ArrayList<>();
                    for (Bytes key : keys.ever()) {
                        keys.live(key)
                                .flatMap(KeyVersionsModel.Entry::version)
                                .ifPresent(version -> all.add(new KeyVersion(key, version)));
                    }
                    yield new Operation.Reply.FoundAll(revision(), all, 0);
                }
            };
        }

        private boolean holds(Compare compare) {
            Optional<KeyVersionsModel.Entry> live = keys.live(CommandParts.only(compare.keys()));
            boolean holds = CommandParts.holds(compare.test(), live);
            if (holds && live.filter(entry -> entry.term() < id.term()).isPresent()) {
                listeners.writes().heldAfterFailover();
            }
            return holds;
        }
    }

    /** All changes in a keyspace, in the order in which they were made. */
    public List<Change> changes(int keyspace) {
        return keyspace == Keyspaces.DEFAULT ? changes : keyspaces.changes(keyspace);
    }
}
