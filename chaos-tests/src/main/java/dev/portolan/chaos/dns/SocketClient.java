package dev.portolan.chaos.dns;

import dev.portolan.dns.plugin.Transport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Sends fuzzed packets over real sockets and checks the responses, which it matches by message IDs that it assigns.
 */
final class SocketClient {
    private static final Logger log = LoggerFactory.getLogger(SocketClient.class);

    /**
 * Long enough for a local server to respond even on a busy machine.
 */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /**
 * Outstanding UDP responses count as lost after this much silence.
 */
    private static final Duration SILENCE = Duration.ofMillis(20);

    private static final int LONGEST_UDP = 65_507;
    private static final int TOGETHER = 10;
    private static final int ATTEMPTS = 5;

    private final InetSocketAddress server;

    SocketClient(int port) {
        this.server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /**
 * Sends the packets over UDP and returns the violations. Lost responses are tolerated.
 */
    List<String> overUdp(List<byte[]> packets) throws IOException {
        List<byte[]> sent = numbered(packets);
        List<String> broken = new ArrayList<>();
        try (var socket = new DatagramSocket()) {
            socket.connect(server);
            socket.setSoTimeout((int) SILENCE.toMillis());
            for (int from = 0; from < sent.size(); from += TOGETHER) {
                for (byte[] packet : sent.subList(from, Math.min(sent.size(), from + TOGETHER))) {
                    socket.send(new DatagramPacket(packet, Math.min(packet.length, LONGEST_UDP)));
                }
                broken.addAll(receive(socket, sent));
            }
        }
        return broken;
    }

    private static List<String> receive(DatagramSocket socket, List<byte[]> sent)
            throws IOException {
        List<String> broken = new ArrayList<>();
        var packet = new DatagramPacket(new byte[LONGEST_UDP], LONGEST_UDP);
        try {
            for (int i = 0; i < TOGETHER; i++) {
                packet.setLength(LONGEST_UDP);
                socket.receive(packet);
                byte[] reply = Arrays.copyOf(packet.getData(), packet.getLength());
                broken(sent, Transport.UDP, reply).ifPresent(broken::add);
            }
        } catch (SocketTimeoutException e) {
            return broken;
        }
        return broken;
    }

    /**
 * Sends the packets over TCP and returns the violations. Each connection carries one batch, followed by a frame that is shorter than its length prefix.
 */
    List<String> overTcp(List<byte[]> packets) throws IOException {
        List<byte[]> sent = numbered(packets);
        List<String> broken = new ArrayList<>();
        for (int from = 0; from < sent.size(); from += TOGETHER) {
            var stream = new WireWriter();
            sent.subList(from, Math.min(sent.size(), from + TOGETHER)).forEach(stream::counted);
            stream.number(1000).octet(0);
            try (Socket socket = new Socket()) {
                socket.connect(server, (int) PATIENCE.toMillis());
                socket.setSoTimeout((int) PATIENCE.toMillis());
                socket.getOutputStream().write(stream.toBytes());
                socket.shutdownOutput();
                var input = new DataInputStream(socket.getInputStream());
                while (true) {
                    byte[] reply = new byte[input.readUnsignedShort()];
                    input.readFully(reply);
                    broken(sent, Transport.TCP, reply).ifPresent(broken::add);
                }
            } catch (SocketTimeoutException e) {
                broken.add("the server neither responded nor closed the connection within " + PATIENCE);
            } catch (EOFException | SocketException e) {
                // Expected: the server closes the connection after malformed input.
                log.trace("event=chaos.dns.closed detail={}", e.toString());
            }
        }
        return broken;
    }

    private static Optional<String> broken(List<byte[]> sent, Transport transport, byte[] reply) {
        int id = reply.length < 2 ? sent.size() : MessageOutline.unsignedShort(reply, 0);
        if (id >= sent.size()) {
            return Optional.of("a response whose ID matches no query");
        }
        byte[] packet = sent.get(id);
        return ReplyRules.broken(packet, transport, List.of(reply))
                .map(what -> Findings.describe(what, transport, packet));
    }

    /**
 * Returns copies of the packets with their list index as message ID.
 */
    private static List<byte[]> numbered(List<byte[]> packets) {
        List<byte[]> numbered = new ArrayList<>();
        for (byte[] packet : packets) {
            byte[] copy = packet.clone();
            if (copy.length >= 2) {
                copy[0] = (byte) (numbered.size() >> 8);
                copy[1] = (byte) numbered.size();
            }
            numbered.add(copy);
        }
        return numbered;
    }

    /**
 * Sends a valid query over UDP and TCP, and returns a violation for each wrong response.
 */
    List<String> good() throws IOException {
        List<String> broken = new ArrayList<>();
        for (boolean tcp : new boolean[] {false, true}) {
            Message reply = ask(tcp);
            List<Record> answers = reply.getSection(Section.ANSWER);
            boolean isRight =
                    answers.size() == 1
                            && answers.getFirst() instanceof ARecord address
                            && FuzzedServer.GOOD_ADDRESS.equals(
                                    address.getAddress().getHostAddress());
            if (!isRight) {
                broken.add("wrong response to a valid query over " + (tcp ? "TCP" : "UDP") + ": " + reply);
            }
        }
        return broken;
    }

    private Message ask(boolean tcp) throws IOException {
        var resolver = new SimpleResolver(server);
        resolver.setTCP(tcp);
        resolver.setTimeout(PATIENCE.dividedBy(ATTEMPTS));
        var query =
                Message.newQuery(
                        Record.newRecord(
                                Name.fromString(FuzzedServer.GOOD_NAME), Type.A, DClass.IN));
        for (int attempt = 1; ; attempt++) {
            try {
                return resolver.send(query);
            } catch (IOException e) {
                if (attempt == ATTEMPTS) {
                    throw new IOException("no response to a valid query", e);
                }
            }
        }
    }
}
