package io.quorate.client;

import com.google.protobuf.ByteString;

import io.quorate.v1.GetResponse;
import io.quorate.v1.ReadRepair;
import io.quorate.v1.RingDescription;

import java.util.List;

/** Translates the messages of quorum keyspaces. */
final class QuorumWire {

    private QuorumWire() {}

    static io.quorate.v1.QuorumSettings settings(QuorumSettings settings) {
        var message = io.quorate.v1.QuorumSettings.newBuilder();
        settings.copies().ifPresent(message::setCopies);
        settings.r().ifPresent(message::setR);
        settings.w().ifPresent(message::setW);
        boolean lastWriterWins = settings.conflict() == QuorumSettings.Conflict.LAST_WRITER_WINS;
        return message.setLastWriterWins(lastWriterWins).build();
    }

    static io.quorate.v1.QuorumOptions options(QuorumOptions options) {
        var message = io.quorate.v1.QuorumOptions.newBuilder();
        options.r().ifPresent(message::setR);
        options.w().ifPresent(message::setW);
        return message.setSloppy(options.isSloppy())
                .setBackgroundRepair(options.repairsInBackground())
                .build();
    }

    static Ring ring(RingDescription ring) {
        var settings = ring.getSettings();
        return new Ring(
                settings.getCopies(),
                settings.getR(),
                settings.getW(),
                settings.getLastWriterWins()
                        ? QuorumSettings.Conflict.LAST_WRITER_WINS
                        : QuorumSettings.Conflict.SIBLINGS,
                List.copyOf(ring.getReplicasList()),
                List.copyOf(ring.getJoiningList()),
                List.copyOf(ring.getLeavingList()),
                ring.getConflicts(),
                List.copyOf(ring.getAwaitedList()));
    }

    static QuorumReceipt receipt(io.quorate.v1.QuorumReceipt receipt) {
        return new QuorumReceipt(
                List.copyOf(receipt.getReplicasList()),
                List.copyOf(receipt.getHintsList()),
                new KeyContext(Bytes.of(receipt.getContext())),
                List.copyOf(receipt.getWritesList()),
                receipt.getValues(),
                receipt.getRepairsList().stream().map(QuorumWire::repair).toList());
    }

    private static QuorumReceipt.Repair repair(ReadRepair repair) {
        return new QuorumReceipt.Repair(
                repair.getReplica(),
                Bytes.of(repair.getKey()),
                List.copyOf(repair.getLackedList()),
                List.copyOf(repair.getOutdatedList()));
    }

    static Siblings siblings(GetResponse response) {
        List<ByteString> values =
                response.hasKv()
                        ? List.of(response.getKv().getValue())
                        : response.getSiblingsList();
        return new Siblings(
                Wire.header(response.getHeader()), values.stream().map(Bytes::of).toList());
    }
}
