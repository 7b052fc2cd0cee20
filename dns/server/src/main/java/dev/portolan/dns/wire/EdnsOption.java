package dev.portolan.dns.wire;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;

/** An EDNS option (RFC 6891 §6.1.2). Immutable. */
public final class EdnsOption {
    public static final int NSID = 3;
    public static final int CLIENT_SUBNET = 8;
    public static final int COOKIE = 10;
    public static final int TCP_KEEPALIVE = 11;
    public static final int EXTENDED_ERROR = 15;

    private final int code;
    private final byte[] data;

    public EdnsOption(int code, byte[] data) {
        this.code = code;
        this.data = data.clone();
    }

    /**
     * Creates an Extended DNS Error option (RFC 8914).
     *
     * @param infoCode the INFO-CODE from 0 to 65535, such as 15 for <i>Blocked</i>
     * @param text a human-readable explanation; may be empty
     */
    public static EdnsOption extendedError(int infoCode, String text) {
        byte[] textBytes = text.getBytes(StandardCharsets.UTF_8);
        byte[] data = new byte[2 + textBytes.length];
        data[0] = (byte) (infoCode >> 8);
        data[1] = (byte) infoCode;
        System.arraycopy(textBytes, 0, data, 2, textBytes.length);
        return new EdnsOption(EXTENDED_ERROR, data);
    }

    /**
     * Creates an edns-tcp-keepalive option (RFC 7828).
     *
     * @param idleTimeout the idle timeout, encoded in units of 100 ms
     */
    public static EdnsOption tcpKeepalive(Duration idleTimeout) {
        long tenths = Math.min(idleTimeout.toMillis() / 100, 0xffff);
        return new EdnsOption(TCP_KEEPALIVE, new byte[] {(byte) (tenths >> 8), (byte) tenths});
    }

    /** Returns the size of the data in bytes. */
    public int length() {
        return data.length;
    }

    public int code() {
        return code;
    }

    /** Returns a copy of the option data. */
    public byte[] data() {
        return data.clone();
    }

    byte[] bytes() {
        return data;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EdnsOption option
                && code == option.code
                && Arrays.equals(data, option.data);
    }

    @Override
    public int hashCode() {
        return code * 31 + Arrays.hashCode(data);
    }

    @Override
    public String toString() {
        return "option " + code + " of " + data.length + " bytes";
    }
}
