package io.quorate.replica.storage;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Version;
import io.quorate.core.engine.Entry;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.snapshot.Manifest;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A state that a test writes to, and sends to other state directories chunk by chunk. */
final class SourceState {

    private static final int CHUNK_BYTES = 1_500;

    final StateDirectories directories;
    final KeyValueMachine state;

    SourceState(StateDirectories directories) {
        this.directories = directories;
        this.state = new KeyValueMachine(directories.live());
    }

    /** Applies this many puts with a prefix, each to a key of its own. */
    SourceState puts(String prefix, int count) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            var put =
                    new Command.Put(
                            Keyspaces.DEFAULT,
                            Bytes.utf8(prefix + i),
                            Bytes.utf8(prefix + " value " + i));
            long index = state.applied().index() + 1 + i;
            entries.add(Entry.command(3, index, CommandCodec.encode(put)));
        }
        if (state.apply(entries).isEmpty()) throw new AssertionError("the store is stalled");
        return this;
    }

    static Optional<Bytes> get(KeyValueMachine state, String key) {
        return state.get(Keyspaces.DEFAULT, Bytes.utf8(key)).map(Version::value);
    }

    /**
     * Sends the parts of a snapshot that the receiver lacks. What it holds of a file after a loss
     * of power may be corrupt: it then requests the file once more, from the beginning.
     */
    void sendTo(Manifest manifest, StateDirectories to) throws IOException {
        List<Long> held = to.begin(manifest);
        for (int file = 0; file < manifest.files().size(); file++) {
            if (sendTo(manifest, file, held.get(file), to)) continue;
            if (held.get(file) > 0 && sendTo(manifest, file, 0, to)) continue;
            throw new AssertionError(manifest.files().get(file) + " arrives damaged");
        }
    }

    private boolean sendTo(Manifest manifest, int file, long from, StateDirectories to)
            throws IOException {
        long bytes = manifest.files().get(file).bytes();
        for (long at = from; at < bytes; at += CHUNK_BYTES) {
            int length = (int) Math.min(CHUNK_BYTES, bytes - at);
            Bytes content = directories.read(manifest.id(), file, at, length).orElseThrow();
            if (to.write(manifest.id(), file, at, content) != at + length) return false;
        }
        return true;
    }
}
