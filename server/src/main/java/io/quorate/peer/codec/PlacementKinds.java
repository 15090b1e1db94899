package io.quorate.peer.codec;

import io.quorate.core.engine.GroupId;
import io.quorate.peer.MalformedMessage;
import io.quorate.peer.MessageKind;
import io.quorate.peer.PeerCodec;
import io.quorate.peer.v1.PeerMessage.BodyCase;
import io.quorate.replica.api.AddressedMessage;
import io.quorate.replica.placement.PlacementCodec;
import io.quorate.replica.placement.PlacementMessage;
import io.quorate.replica.txn.TxnUpdate;
import io.quorate.replica.txn.TxnUpdateCodec;
import io.quorate.transport.Payloads;

/** The messages that only a cluster with placed groups sends. */
final class PlacementKinds {

    static final MessageKind<PlacementMessage> PLACEMENT =
            new MessageKind<>(
                    PlacementMessage.class,
                    BodyCase.PLACEMENT,
                    (wire, message) ->
                            wire.setPlacement(Payloads.toWire(PlacementCodec.encode(message))),
                    wire ->
                            PlacementCodec.decode(Payloads.fromWire(wire.getPlacement()))
                                    .orElseThrow(() ->
                                            new MalformedMessage("no message about placement")));

    static final MessageKind<TxnUpdate> TXN_UPDATE =
            new MessageKind<>(
                    TxnUpdate.class,
                    BodyCase.TXN_UPDATE,
                    (wire, update) ->
                            wire.setTxnUpdate(Payloads.toWire(TxnUpdateCodec.encode(update))),
                    wire ->
                            TxnUpdateCodec.decode(Payloads.fromWire(wire.getTxnUpdate()))
                                    .orElseThrow(() ->
                                            new MalformedMessage("no update about transactions")));

    private PlacementKinds() {}

    /** {@code inner} is the codec of the messages between a group's replicas. */
    static MessageKind<AddressedMessage> addressed(PeerCodec inner) {
        return new MessageKind<>(
                AddressedMessage.class,
                BodyCase.ADDRESSED,
                (wire, message) ->
                        wire.getAddressedBuilder()
                                .setFrom(message.from())
                                .setTo(message.to())
                                .setMessage(
                                        inner.encode(
                                                new GroupId(wire.getGroup()), message.message())),
                wire ->
                        new AddressedMessage(
                                number(wire.getAddressed().getFrom()),
                                number(wire.getAddressed().getTo()),
                                inner.decode(wire.getAddressed().getMessage())));
    }

    private static int number(int replica) throws MalformedMessage {
        if (replica < 0 || replica >= GroupId.REPLICA_LOGS_FROM)
            throw new MalformedMessage("the replica number " + replica);
        return replica;
    }
}
