package io.quorate.client;

import io.quorate.v1.DataType;
import io.quorate.v1.GetResponse;
import io.quorate.v1.ReadRepair;
import io.quorate.v1.RepairKeyspaceResponse;
import io.quorate.v1.RingDescription;
import io.quorate.v1.UpdateResponse;

import java.util.List;
import java.util.Optional;

final class QuorumWire {

    private QuorumWire() {}

    static io.quorate.v1.QuorumSettings settings(QuorumSettings settings) {
        var message = io.quorate.v1.QuorumSettings.newBuilder();
        settings.copies().ifPresent(message::setCopies);
        settings.r().ifPresent(message::setR);
        settings.w().ifPresent(message::setW);
        return switch (settings.conflict()) {
            case SIBLINGS -> message.build();
            case LAST_WRITER_WINS -> message.setLastWriterWins(true).build();
            case COUNTER -> message.setDataType(DataType.DATA_TYPE_COUNTER).build();
            case SET -> message.setDataType(DataType.DATA_TYPE_SET).build();
        };
    }

    private static QuorumSettings.Conflict conflict(io.quorate.v1.QuorumSettings settings) {
        return switch (settings.getDataType()) {
            case DATA_TYPE_COUNTER -> QuorumSettings.Conflict.COUNTER;
            case DATA_TYPE_SET -> QuorumSettings.Conflict.SET;
            case DATA_TYPE_UNSPECIFIED, UNRECOGNIZED ->
                    settings.getLastWriterWins()
                            ? QuorumSettings.Conflict.LAST_WRITER_WINS
                            : QuorumSettings.Conflict.SIBLINGS;
        };
    }

    static UpdateResult update(UpdateResponse response) {
        return new UpdateResult(Wire.header(response.getHeader()), response.getSum());
    }

    static RepairResult repaired(RepairKeyspaceResponse response) {
        return new RepairResult(
                Wire.header(response.getHeader()),
                List.copyOf(response.getReplicasList()),
                List.copyOf(response.getBehindList()),
                List.copyOf(response.getSilentList()));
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
                conflict(settings),
                List.copyOf(ring.getReplicasList()),
                List.copyOf(ring.getJoiningList()),
                List.copyOf(ring.getLeavingList()),
                ring.getConflicts(),
                List.copyOf(ring.getAwaitedList()),
                ring.getVersion(),
                ring.hasTarget() ? Optional.of(target(ring)) : Optional.empty());
    }

    private static Ring.Target target(RingDescription ring) {
        var target = ring.getTarget();
        List<String> replicas = List.copyOf(ring.getTargetReplicasList());
        return new Ring.Target(target.getCopies(), target.getR(), target.getW(), replicas);
    }

    static QuorumReceipt receipt(io.quorate.v1.QuorumReceipt receipt) {
        return new QuorumReceipt(
                List.copyOf(receipt.getReplicasList()),
                List.copyOf(receipt.getHintsList()),
                new KeyContext(Bytes.of(receipt.getContext())),
                List.copyOf(receipt.getWritesList()),
                receipt.getValues(),
                receipt.getRepairsCount() == 0
                        ? List.of()
                        : receipt.getRepairsList().stream().map(QuorumWire::repair).toList());
    }

    private static QuorumReceipt.Repair repair(ReadRepair repair) {
        return new QuorumReceipt.Repair(
                repair.getReplica(),
                Bytes.of(repair.getKey()),
                List.copyOf(repair.getLackedList()),
                List.copyOf(repair.getOutdatedList()));
    }

    static Siblings siblings(GetResponse response) {
        List<Bytes> values =
                response.hasKv()
                        ? List.of(Bytes.of(response.getKv().getValue()))
                        : response.getSiblingsList().stream().map(Bytes::of).toList();
        return new Siblings(Wire.header(response.getHeader()), values);
    }
}
