package dev.portolan.api.grpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import java.util.List;

/**
 * The range check of unsigned protobuf fields. Java reads the upper half of their range as negative
 * numbers, which would pass every check for a maximum.
 */
final class UnsignedFields {
    private UnsignedFields() {}

    /**
     * Checks a request and its nested messages.
     *
     * @throws RpcException if a value does not fit the signed type of the same width
     */
    static void requireInRange(Message message) {
        message.getAllFields().forEach(UnsignedFields::check);
    }

    private static void check(FieldDescriptor field, Object value) {
        if (value instanceof List<?> items) {
            items.forEach(item -> check(field, item));
        } else if (value instanceof Message nested) {
            requireInRange(nested);
        } else if (field.getType() == FieldDescriptor.Type.UINT32 && (int) value < 0) {
            throw RpcException.invalid(field.getName() + " must be less than 2^31");
        } else if (field.getType() == FieldDescriptor.Type.UINT64 && (long) value < 0) {
            throw RpcException.invalid(field.getName() + " must be less than 2^63");
        }
    }
}
