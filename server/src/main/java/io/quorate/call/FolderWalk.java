package io.quorate.call;

import com.google.protobuf.ByteString;

import io.quorate.core.Bytes;
import io.quorate.transport.Payloads;
import io.quorate.v1.KeyValue;
import io.quorate.v1.RangeRequest;
import io.quorate.wire.Folders;

import java.util.Optional;

/** Tells a range read with a delimiter which keys to show as folders, and where to go on. */
public final class FolderWalk {

    private final Folders folders;
    private final Bytes end;

    public FolderWalk(RangeRequest request) {
        this.folders = Folders.of(request);
        this.end = Requests.bytes(request.getEnd());
    }

    public boolean isOff() {
        return folders.isOff();
    }

    /** The folder that stands for a key in the response; empty if the key lies in none. */
    public Optional<KeyValue> folderOf(Bytes key) {
        return folders.folderOf(Payloads.toWire(key))
                .map(name -> KeyValue.newBuilder().setKey(name).build());
    }

    /**
     * Where to read next, if all names below {@code from} are listed. That skips the rest of a
     * listed folder. Empty if the range has nothing after that folder.
     */
    public Optional<Bytes> resumeAt(Bytes from) {
        Optional<ByteString> listed =
                folders.folderOf(Payloads.toWire(from)).filter(name -> name.size() < from.size());
        if (listed.isEmpty()) return Optional.of(from);
        return Optional.of(Requests.bytes(WireKeys.endOf(listed.get())))
                .filter(next -> !next.isEmpty() && (end.isEmpty() || next.compareTo(end) < 0));
    }
}
