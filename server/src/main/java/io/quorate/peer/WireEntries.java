package io.quorate.peer;

import io.quorate.core.Bytes;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.MembersCodec;
import io.quorate.peer.v1.EntryKind;
import io.quorate.peer.v1.LogEntry;
import io.quorate.transport.Payloads;

/** Encodes and decodes log entries, which are the same for Raft and Paxos. */
public final class WireEntries {

    private WireEntries() {}

    /** The wire form of an entry, without its index. It shares the payload's array. */
    public static LogEntry encode(Entry entry) {
        return LogEntry.newBuilder()
                .setTerm(entry.term())
                .setKind(encode(entry.kind()))
                .setPayload(Payloads.toWire(entry.payload()))
                .build();
    }

    private static EntryKind encode(Entry.Kind kind) {
        return switch (kind) {
            case NO_OP -> EntryKind.NO_OP;
            case COMMAND -> EntryKind.COMMAND;
            case MEMBERSHIP -> EntryKind.MEMBERSHIP;
        };
    }

    /** Decodes an entry with the given id. Throws if its payload does not match its kind. */
    public static Entry decode(LogId id, LogEntry wire) throws MalformedMessage {
        return switch (wire.getKind()) {
            case NO_OP -> {
                if (!wire.getPayload().isEmpty()) {
                    throw new MalformedMessage("a no-op with a payload");
                }
                yield Entry.noOp(id.term(), id.index());
            }
            case COMMAND -> new Entry(id, Entry.Kind.COMMAND, Payloads.fromWire(wire.getPayload()));
            case MEMBERSHIP -> {
                Bytes payload = Payloads.fromWire(wire.getPayload());
                if (MembersCodec.read(payload).isEmpty()) {
                    throw new MalformedMessage("not a membership, of " + payload.size() + " bytes");
                }
                yield new Entry(id, Entry.Kind.MEMBERSHIP, payload);
            }
            case ENTRY_KIND_UNSPECIFIED, UNRECOGNIZED ->
                    throw new MalformedMessage("entry kind " + wire.getKindValue());
        };
    }
}
