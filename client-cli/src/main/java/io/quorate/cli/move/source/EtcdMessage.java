package io.quorate.cli.move.source;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;

import io.grpc.Status;
import io.quorate.client.Bytes;

import java.util.List;

/** A protobuf message accessed by field numbers, to avoid etcd's whole schema for three calls. */
record EtcdMessage(UnknownFieldSet fields) {

    static final EtcdMessage EMPTY = new EtcdMessage(UnknownFieldSet.getDefaultInstance());

    EtcdMessage with(int field, long number) {
        return new EtcdMessage(
                fields.toBuilder()
                        .addField(
                                field, UnknownFieldSet.Field.newBuilder().addVarint(number).build())
                        .build());
    }

    EtcdMessage with(int field, Bytes bytes) {
        var content = ByteString.copyFrom(bytes.toArray());
        return new EtcdMessage(
                fields.toBuilder().mergeLengthDelimitedField(field, content).build());
    }

    long number(int field) {
        List<Long> all = fields.getField(field).getVarintList();
        return all.isEmpty() ? 0 : all.getLast();
    }

    Bytes bytes(int field) {
        List<ByteString> all = fields.getField(field).getLengthDelimitedList();
        return all.isEmpty() ? Bytes.EMPTY : Bytes.wrap(all.getLast().toByteArray());
    }

    EtcdMessage message(int field) {
        return messages(field).stream().findFirst().orElse(EMPTY);
    }

    List<EtcdMessage> messages(int field) {
        return fields.getField(field).getLengthDelimitedList().stream()
                .map(EtcdMessage::parse)
                .toList();
    }

    private static EtcdMessage parse(ByteString bytes) {
        try {
            return new EtcdMessage(UnknownFieldSet.parseFrom(bytes));
        } catch (InvalidProtocolBufferException wrong) {
            throw Status.INTERNAL.withDescription(wrong.getMessage()).asRuntimeException();
        }
    }
}
