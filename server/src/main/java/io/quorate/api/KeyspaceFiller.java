package io.quorate.api;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import io.quorate.v1.DeleteRequest;
import io.quorate.v1.Fence;
import io.quorate.v1.GetRequest;
import io.quorate.v1.MultiTxnPart;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.TxnRequest;

import java.util.Set;

/** Fills the empty {@code keyspace} fields of a request with the keyspace selected for the call. */
final class KeyspaceFiller {

    /**
     * The protobuf message types that the filler descends into: those with a {@code keyspace}
     * field, and those that contain such a message.
     */
    private static final Set<Descriptor> PATH =
            Set.of(
                    RequestContext.getDescriptor(),
                    Fence.getDescriptor(),
                    MultiTxnPart.getDescriptor(),
                    PipelineOperation.getDescriptor(),
                    PutRequest.getDescriptor(),
                    GetRequest.getDescriptor(),
                    DeleteRequest.getDescriptor(),
                    TxnRequest.getDescriptor());

    private KeyspaceFiller() {}

    @SuppressWarnings("unchecked") // A message's builder builds the same type.
    static <Q> Q fill(Q request, String keyspace) {
        Message message = (Message) request;
        Message.Builder filled = message.toBuilder();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                if (PATH.contains(field.getMessageType())) fill(message, field, keyspace, filled);
            } else if (field.getName().equals("keyspace") && !message.hasField(field)) {
                filled.setField(field, keyspace);
            }
        }
        return (Q) filled.build();
    }

    private static void fill(
            Message message, FieldDescriptor field, String keyspace, Message.Builder filled) {
        if (field.isRepeated()) {
            for (int i = 0; i < message.getRepeatedFieldCount(field); i++)
                filled.setRepeatedField(
                        field, i, fill(message.getRepeatedField(field, i), keyspace));
        } else if (message.hasField(field)
                || field.getMessageType().equals(RequestContext.getDescriptor())) {
            filled.setField(field, fill(message.getField(field), keyspace));
        }
    }
}
