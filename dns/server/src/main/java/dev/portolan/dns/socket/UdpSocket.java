package dev.portolan.dns.socket;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Set;

/**
 * A UDP socket that receives packets and sends responses in batches. On Linux, one system call
 * handles a batch; elsewhere, one packet. Several sockets may share an address, and the kernel
 * distributes clients among them.
 *
 * <p>Only {@link #send} and {@link #close} are thread-safe.
 */
public interface UdpSocket extends AutoCloseable {
    /** The maximum size of a received packet. Longer packets are truncated. */
    int MAX_PACKET_BYTES = 4096;

    /** The maximum number of packets per batch. */
    int BATCH_SIZE = 64;

    /** The requested SO_RCVBUF. */
    int RECEIVE_BUFFER_BYTES = 4 << 20;

    /**
     * Binds a socket.
     *
     * @param address the listen address; port 0 picks a free port, and a wildcard covers IPv4 and
     *     IPv6
     * @throws IOException if the address cannot be bound
     */
    static UdpSocket open(InetSocketAddress address) throws IOException {
        return supportsBatching()
                ? new BatchUdpSocket(LinuxUdpDescriptor.open(address))
                : NioUdpSocket.open(address);
    }

    /**
     * Links the native functions without opening a socket. Call this on a background thread at
     * startup to save the first socket about 50 ms.
     */
    static void warmUp() {
        if (supportsBatching()) {
            Libc.warmUp();
        }
    }

    /** Returns true if the platform has {@code recvmmsg} and native access is enabled. */
    private static boolean supportsBatching() {
        return System.getProperty("os.name").equals("Linux")
                && Set.of("amd64", "aarch64")
                        .contains(System.getProperty("os.arch").toLowerCase(Locale.ROOT))
                && UdpSocket.class.getModule().isNativeAccessEnabled();
    }

    /** Returns the bound address. */
    InetSocketAddress address();

    /**
     * Receives up to {@link #BATCH_SIZE} packets, which replace the previous batch.
     *
     * @param wait true to block until the first packet arrives
     * @return the number of packets; 0 only if {@code wait} is false
     * @throws IOException if the socket is closed or fails
     */
    int receive(boolean wait) throws IOException;

    /**
     * Copies a packet.
     *
     * @param index the 0-based index in the batch
     * @param destination an array of {@link #MAX_PACKET_BYTES} bytes
     * @return the length of the packet
     */
    int read(int index, byte[] destination);

    /** Returns the source address of a packet. */
    InetSocketAddress sender(int index);

    /**
     * Returns the destination address of a packet, which the response must use as its source.
     * Returns the bound address, possibly a wildcard, if the kernel does not report it.
     */
    InetAddress localAddress(int index);

    /**
     * Queues the response to a packet until {@link #flush} at the latest. Call this at most once
     * per packet, after reading it. A response that cannot be sent is dropped.
     */
    void reply(int index, byte[] bytes, int length) throws IOException;

    /** Sends all queued responses. */
    void flush() throws IOException;

    /**
     * Sends a packet immediately. Thread-safe.
     *
     * @param from a local address of this socket, or a wildcard to let the kernel choose
     * @throws IOException if sending fails or the socket is closed
     */
    void send(byte[] bytes, int length, InetAddress from, InetSocketAddress to) throws IOException;

    /** Closes the socket. A thread blocked in {@link #receive} gets an exception. Thread-safe. */
    @Override
    void close() throws IOException;
}
