package dev.portolan.dns.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * A codec for the protobuf message of CoreDNS's {@code coredns.dns.DnsService/Query}. Its only
 * field, number 1, holds a DNS message.
 */
public final class DnsPacket {
    public static final String SERVICE = "coredns.dns.DnsService";
    public static final String METHOD = "Query";

    /** The size of the largest DNS message plus the field's tag and length. */
    public static final int MAX_BYTES = 65_535 + 4;

    private static final int MESSAGE_FIELD = 1;
    private static final int MESSAGE_TAG =
            MESSAGE_FIELD << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private DnsPacket() {}

    /**
     * Returns the DNS message, or an empty array if the field is absent.
     *
     * @throws IOException if the packet is not valid protobuf
     */
    public static byte[] unwrap(byte[] packet) throws IOException {
        CodedInputStream input = CodedInputStream.newInstance(packet);
        byte[] message = new byte[0];
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            if (tag == MESSAGE_TAG) {
                message = input.readByteArray();
            } else {
                input.skipField(tag);
            }
        }
        return message;
    }

    /** Encodes a packet that holds the DNS message. */
    public static byte[] wrap(byte[] message) {
        byte[] packet = new byte[CodedOutputStream.computeByteArraySize(MESSAGE_FIELD, message)];
        try {
            CodedOutputStream.newInstance(packet).writeByteArray(MESSAGE_FIELD, message);
        } catch (IOException e) {
            throw new UncheckedIOException("the DnsPacket exceeds its computed size", e);
        }
        return packet;
    }
}
