package io.quorate.core.state.txn;

import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Fence;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Query;
import io.quorate.core.state.mvcc.KeySpan;

import java.util.ArrayList;
import java.util.List;

/**
 * The keys that a command may read or write, in any of its branches. A range counts as a whole,
 * whichever keys exist in it, so locking it prevents phantoms.
 *
 * @param deletesKeyspace whether the command deletes the keyspace of its keys
 */
public record Footprint(List<KeySpan> reads, List<KeySpan> writes, boolean deletesKeyspace) {

    public static Footprint ofRead(KeySpan keys) {
        return new Footprint(List.of(keys), List.of(), false);
    }

    /** The keys that a command touches in this group, not counting the keys of its leases. */
    public static Footprint of(Command command) {
        boolean deletesKeyspace = command.withoutUser() instanceof Command.DeleteKeyspace;
        var keys = new Footprint(new ArrayList<>(), new ArrayList<>(), deletesKeyspace);
        keys.addCommand(command);
        return keys;
    }

    private void addCommand(Command command) {
        switch (command) {
            case Command.Change change -> addOperation(change);
            case Command.Fenced(Fence fence, Command.Change change) -> {
                reads.add(KeySpan.ofKey(fence.keyspace(), fence.key()));
                addOperation(change);
            }
            case Command.MultiTxn txn -> addOperation(txn.parts().getFirst().txn());
            case Command.Prepare prepare -> addOperation(prepare.part().txn());
            case Command.BulkDelete(Keys.Range range) -> add(writes, range);
            case Command.DeleteKeyspace(int keyspace) -> writes.add(KeySpan.ofKeyspace(keyspace));
            case Command.Once once -> addCommand(CommandCodec.decodeWrite(once.change()));
            case Command.By by -> addCommand(by.command());
            case Command _ -> {}
        }
    }

    private void addOperation(Operation operation) {
        switch (operation) {
            case Command.Put put -> writes.add(KeySpan.ofKey(put.keyspace(), put.key()));
            case Command.Delete delete -> add(writes, delete.keys());
            case Query query -> add(reads, query.keys());
            case Command.Txn txn -> {
                for (Compare compare : txn.compares()) add(reads, compare.keys());
                txn.success().forEach(this::addOperation);
                txn.failure().forEach(this::addOperation);
            }
        }
    }

    private static void add(List<KeySpan> to, Keys keys) {
        KeySpan span = KeySpan.of(keys);
        if (!span.isEmpty()) to.add(span);
    }

    /** The number of keys and ranges. */
    public int size() {
        return reads.size() + writes.size();
    }
}
