package io.quorate.call;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;

import java.io.IOException;

/** Counts the objects that parsing a protobuf message would allocate, without parsing it. */
public final class FieldCount {

    /** The deepest nesting of messages, as in protobuf's own parser. */
    private static final int DEPTH_MAX = 100;

    /** This many bytes of a packed list of numbers count as one allocated object. */
    private static final int NUMBERS_PER_OBJECT = 8;

    private final CodedInputStream input;
    private long objects;
    private long unknown;

    private FieldCount(CodedInputStream input) {
        this.input = input;
    }

    /** Counts the fields of a message. Throws if the bytes are not a valid one of this type. */
    public static FieldCount of(Descriptor type, byte[] wire, int size) throws IOException {
        var count = new FieldCount(CodedInputStream.newInstance(wire, 0, size));
        count.addFields(type, 0);
        return count;
    }

    /** The number of nested messages and list elements. */
    public long objects() {
        return objects;
    }

    /** The number of fields that the schema lacks, or defines with another wire type. */
    public long unknown() {
        return unknown;
    }

    private void addFields(Descriptor type, int depth) throws IOException {
        if (depth > DEPTH_MAX) throw new InvalidProtocolBufferException("nested too deeply");
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            int wireType = WireFormat.getTagWireType(tag);
            if (wireType == WireFormat.WIRETYPE_END_GROUP) return;
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field != null && wireType == field.getLiteType().getWireType()) {
                if (field.getType() == FieldDescriptor.Type.MESSAGE) addMessage(field, depth);
                else addValue(field, tag);
            } else if (field != null
                    && field.isPackable()
                    && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int bytes = input.readRawVarint32();
                input.skipRawBytes(bytes);
                objects += bytes / NUMBERS_PER_OBJECT + 1;
            } else addUnknown(tag, depth);
        }
    }

    private void addMessage(FieldDescriptor field, int depth) throws IOException {
        objects++;
        int outer = input.pushLimit(input.readRawVarint32());
        addFields(field.getMessageType(), depth + 1);
        input.checkLastTagWas(0);
        input.popLimit(outer);
    }

    private void addValue(FieldDescriptor field, int tag) throws IOException {
        if (field.isRepeated()) objects++;
        input.skipField(tag);
    }

    private void addUnknown(int tag, int depth) throws IOException {
        unknown++;
        if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP)
            addFields(Empty.getDescriptor(), depth + 1);
        else input.skipField(tag);
    }
}
