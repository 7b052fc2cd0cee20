package dev.portolan.api.body;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;

import dev.portolan.interpreters.patch.JsonTreeLimits;

import java.io.IOException;

/**
 * A parser for untrusted protobuf. It checks the depth and the number of values before building a
 * message, because two bytes on the wire can take 200 in memory.
 */
final class BoundedProtobufParser {
    private int valueCount;

    private BoundedProtobufParser() {}

    /**
     * Parses a message.
     *
     * @throws IOException if the message is malformed or exceeds {@link JsonTreeLimits}
     */
    static Message parse(Descriptor type, ByteString bytes) throws IOException {
        new BoundedProtobufParser().scan(type, bytes.newCodedInput(), 0);
        return DynamicMessage.parseFrom(type, bytes);
    }

    private void scan(Descriptor type, CodedInputStream input, int depth) throws IOException {
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            int wireType = WireFormat.getTagWireType(tag);
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (wireType == WireFormat.WIRETYPE_START_GROUP
                    || wireType == WireFormat.WIRETYPE_END_GROUP) {
                throw new IOException("Kubernetes messages have no groups");
            }
            if (field != null && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                scanContent(field, input, depth);
            } else {
                input.skipField(tag);
            }
            if (++valueCount > JsonTreeLimits.MAX_VALUES) {
                throw new IOException(
                        "the message has more than " + JsonTreeLimits.MAX_VALUES + " values");
            }
        }
    }

    private void scanContent(FieldDescriptor field, CodedInputStream input, int depth)
            throws IOException {
        if (depth > JsonTreeLimits.MAX_DEPTH) {
            throw new IOException(
                    "the message has more than " + JsonTreeLimits.MAX_DEPTH + " levels of nesting");
        }
        int length = input.readRawVarint32();
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            int outerLimit = input.pushLimit(length);
            scan(field.getMessageType(), input, depth + 1);
            input.popLimit(outerLimit);
        } else if (depth > 0 && field.getName().equalsIgnoreCase("raw")) {
            // Embedded JSON has at most one value after each of these characters.
            for (byte character : input.readRawBytes(length)) {
                valueCount += character == ',' || character == '[' || character == '{' ? 1 : 0;
            }
        } else {
            input.skipRawBytes(length);
            valueCount += field.isPackable() ? length : 0;
        }
    }
}
