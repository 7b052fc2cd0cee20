package dev.portolan.dns.socket;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;

/**
 * The portable {@link UdpSocket}, which uses a JDK channel and handles one packet at a time. On a
 * wildcard address, the kernel chooses the source address of a response, which may differ from the
 * queried address.
 */
final class NioUdpSocket implements UdpSocket {
    private static final Logger log = LoggerFactory.getLogger(NioUdpSocket.class);

    private final DatagramChannel channel;
    private final InetSocketAddress address;
    private final ByteBuffer packet = ByteBuffer.allocate(MAX_PACKET_BYTES);
    private InetSocketAddress sender;

    private NioUdpSocket(DatagramChannel channel) throws IOException {
        this.channel = channel;
        this.address = (InetSocketAddress) channel.getLocalAddress();
        this.sender = address;
    }

    static NioUdpSocket open(InetSocketAddress address) throws IOException {
        DatagramChannel channel = DatagramChannel.open();
        try {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER_BYTES);
            if (channel.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT)) {
                channel.setOption(StandardSocketOptions.SO_REUSEPORT, true);
            }
            channel.bind(address);
            return new NioUdpSocket(channel);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public InetSocketAddress address() {
        return address;
    }

    @Override
    public int receive(boolean wait) throws IOException {
        if (channel.isBlocking() != wait) {
            channel.configureBlocking(wait);
        }
        packet.clear();
        var from = (InetSocketAddress) channel.receive(packet);
        if (from == null) {
            return 0;
        }
        sender = from;
        return 1;
    }

    @Override
    public int read(int index, byte[] destination) {
        int length = packet.position();
        packet.get(0, destination, 0, length);
        return length;
    }

    @Override
    public InetSocketAddress sender(int index) {
        return sender;
    }

    @Override
    public InetAddress localAddress(int index) {
        return address.getAddress();
    }

    @Override
    public void reply(int index, byte[] bytes, int length) throws IOException {
        try {
            send(bytes, length, localAddress(index), sender);
        } catch (SocketException e) {
            log.debug("event=dns-udp-unsent client={} detail={}", sender, e.toString());
        }
    }

    @Override
    public void flush() {
        // Responses are sent immediately.
    }

    @Override
    public void send(byte[] bytes, int length, InetAddress from, InetSocketAddress to)
            throws IOException {
        channel.send(ByteBuffer.wrap(bytes, 0, length), to);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
