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
 * The portable {@link UdpSocket}, which uses a JDK channel and handles one packet at a time. On a wildcard address, the kernel chooses the source address of a response, which may differ from the queried address.
 */
final class ChannelSocket implements UdpSocket {
    private static final Logger log = LoggerFactory.getLogger(ChannelSocket.class);

    private final DatagramChannel channel;
    private final InetSocketAddress address;
    private final ByteBuffer packet = ByteBuffer.allocate(MAX_PACKET);
    private InetSocketAddress sender;

    private ChannelSocket(DatagramChannel channel) throws IOException {
        this.channel = channel;
        this.address = (InetSocketAddress) channel.getLocalAddress();
        this.sender = address;
    }

    static ChannelSocket open(InetSocketAddress address) throws IOException {
        DatagramChannel channel = DatagramChannel.open();
        try {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, KERNEL_BUFFER);
            if (channel.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT)) {
                channel.setOption(StandardSocketOptions.SO_REUSEPORT, true);
            }
            channel.bind(address);
            return new ChannelSocket(channel);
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
    public int read(int index, byte[] into) {
        int length = packet.position();
        packet.get(0, into, 0, length);
        return length;
    }

    @Override
    public InetSocketAddress sender(int index) {
        return sender;
    }

    @Override
    public InetAddress receiver(int index) {
        return address.getAddress();
    }

    @Override
    public void reply(int index, byte[] bytes, int length) throws IOException {
        try {
            send(bytes, length, receiver(index), sender);
        } catch (SocketException e) {
            log.debug("event=dns.udp.unsent client={} detail={}", sender, e.toString());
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
