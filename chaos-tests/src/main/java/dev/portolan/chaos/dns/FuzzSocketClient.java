package dev.portolan.chaos.dns;

import com.google.common.collect.Lists;

import dev.portolan.dns.plugin.DnsTransport;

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
 * Sends fuzzed packets over real sockets and checks the responses, which it matches by message IDs
 * that it assigns.
 */
final class FuzzSocketClient {
    private static final Logger log = LoggerFactory.getLogger(FuzzSocketClient.class);

    /** Long enough for a local server to respond even on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** Outstanding UDP responses count as lost after this much silence. */
    private static final Duration UDP_RECEIVE_TIMEOUT = Duration.ofMillis(20);

    private static final int MAX_UDP_BYTES = 65_507;
    private static final int BATCH_SIZE = 10;
    private static final int ATTEMPTS = 5;

    private final InetSocketAddress server;

    FuzzSocketClient(int port) {
        this.server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** Sends the packets over UDP and returns the violations. Lost responses are tolerated. */
    List<String> sendOverUdp(List<byte[]> packets) throws IOException {
        List<byte[]> sent = withSequentialIds(packets);
        List<String> violations = new ArrayList<>();
        try (var socket = new DatagramSocket()) {
            socket.connect(server);
            socket.setSoTimeout((int) UDP_RECEIVE_TIMEOUT.toMillis());
            for (List<byte[]> batch : Lists.partition(sent, BATCH_SIZE)) {
                for (byte[] packet : batch) {
                    socket.send(new DatagramPacket(packet, Math.min(packet.length, MAX_UDP_BYTES)));
                }
                violations.addAll(receive(socket, sent));
            }
        }
        return violations;
    }

    private static List<String> receive(DatagramSocket socket, List<byte[]> sent)
            throws IOException {
        List<String> violations = new ArrayList<>();
        var packet = new DatagramPacket(new byte[MAX_UDP_BYTES], MAX_UDP_BYTES);
        try {
            for (int i = 0; i < BATCH_SIZE; i++) {
                packet.setLength(MAX_UDP_BYTES);
                socket.receive(packet);
                byte[] response = Arrays.copyOf(packet.getData(), packet.getLength());
                findViolation(sent, DnsTransport.UDP, response).ifPresent(violations::add);
            }
        } catch (SocketTimeoutException e) {
            return violations;
        }
        return violations;
    }

    /**
     * Sends the packets over TCP and returns the violations. Each connection carries one batch,
     * followed by a frame that is shorter than its length prefix.
     */
    List<String> sendOverTcp(List<byte[]> packets) throws IOException {
        List<byte[]> sent = withSequentialIds(packets);
        List<String> violations = new ArrayList<>();
        for (List<byte[]> batch : Lists.partition(sent, BATCH_SIZE)) {
            var stream = new RawMessageWriter();
            batch.forEach(stream::writeLengthPrefixed);
            stream.writeShort(1000).writeByte(0);
            try (Socket socket = new Socket()) {
                socket.connect(server, (int) TIMEOUT.toMillis());
                socket.setSoTimeout((int) TIMEOUT.toMillis());
                socket.getOutputStream().write(stream.toBytes());
                socket.shutdownOutput();
                var input = new DataInputStream(socket.getInputStream());
                while (true) {
                    byte[] response = new byte[input.readUnsignedShort()];
                    input.readFully(response);
                    findViolation(sent, DnsTransport.TCP, response).ifPresent(violations::add);
                }
            } catch (SocketTimeoutException e) {
                violations.add(
                        "the server neither responded nor closed the connection within " + TIMEOUT);
            } catch (EOFException | SocketException e) {
                // Expected: the server closes the connection after malformed input.
                log.trace("event=chaos-dns-closed detail={}", e.toString());
            }
        }
        return violations;
    }

    private static Optional<String> findViolation(
            List<byte[]> sent, DnsTransport transport, byte[] response) {
        int id = response.length < 2 ? sent.size() : MessageLayout.unsignedShort(response, 0);
        if (id >= sent.size()) {
            return Optional.of("a response whose ID matches no query");
        }
        byte[] packet = sent.get(id);
        return ResponseInvariants.findViolation(packet, transport, List.of(response))
                .map(violation -> FuzzFindings.describe(violation, transport, packet));
    }

    /** Returns copies of the packets with their list index as message ID. */
    private static List<byte[]> withSequentialIds(List<byte[]> packets) {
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

    /** Sends a valid query over UDP and TCP, and returns a violation for each wrong response. */
    List<String> probe() throws IOException {
        List<String> violations = new ArrayList<>();
        for (boolean tcp : new boolean[] {false, true}) {
            Message response = sendProbe(tcp);
            List<Record> answers = response.getSection(Section.ANSWER);
            boolean isCorrect =
                    answers.size() == 1
                            && answers.getFirst() instanceof ARecord address
                            && FuzzedServer.PROBE_ADDRESS.equals(
                                    address.getAddress().getHostAddress());
            if (!isCorrect) {
                String transport = tcp ? "TCP" : "UDP";
                violations.add(
                        "wrong response to a valid query over " + transport + ": " + response);
            }
        }
        return violations;
    }

    private Message sendProbe(boolean tcp) throws IOException {
        var resolver = new SimpleResolver(server);
        resolver.setTCP(tcp);
        resolver.setTimeout(TIMEOUT.dividedBy(ATTEMPTS));
        Name name = Name.fromString(FuzzedServer.PROBE_NAME);
        var query = Message.newQuery(Record.newRecord(name, Type.A, DClass.IN));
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
