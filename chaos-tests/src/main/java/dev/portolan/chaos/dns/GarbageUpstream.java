package dev.portolan.chaos.dns;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.TXTRecord;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * A misbehaving upstream DNS server on loopback. Its responses include unrelated records and CNAME
 * loops. About half are also corrupted, sometimes after a copy with a wrong ID. The question
 * determines the response.
 */
final class GarbageUpstream implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(GarbageUpstream.class);
    private static final int TTL_SECONDS = 5;
    private static final int ID_BYTES = 2;
    private static final int ANCOUNT_OFFSET = 6;
    private static final int MAX_UDP_BYTES = 4096;

    private final DatagramSocket socket;

    private GarbageUpstream(DatagramSocket socket) {
        this.socket = socket;
    }

    static GarbageUpstream open() throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        var upstream = new GarbageUpstream(new DatagramSocket(address));
        Thread.ofPlatform().daemon().name("garbage-upstream").start(upstream::run);
        return upstream;
    }

    int port() {
        return socket.getLocalPort();
    }

    @Override
    public void close() {
        socket.close();
    }

    private void run() {
        var packet = new DatagramPacket(new byte[MAX_UDP_BYTES], MAX_UDP_BYTES);
        while (!socket.isClosed()) {
            try {
                packet.setLength(MAX_UDP_BYTES);
                socket.receive(packet);
                respond(Arrays.copyOf(packet.getData(), packet.getLength()), packet);
            } catch (IOException | RuntimeException e) {
                if (!socket.isClosed()) {
                    log.debug("event=chaos-upstream-failed", e);
                }
            }
        }
    }

    private void respond(byte[] query, DatagramPacket request) throws IOException {
        var parsedQuery = new Message(stripRecords(query));
        var random = new SplittableRandom(parsedQuery.getQuestion().hashCode());
        byte[] response = responseTo(parsedQuery, random).toWire(MAX_UDP_BYTES);
        if (parsedQuery.getQuestion().getName().equals(Name.root) || random.nextBoolean()) {
            send(response, request);
            return;
        }
        if (random.nextInt(4) == 0) {
            byte[] forged = response.clone();
            forged[0] ^= 1;
            send(forged, request);
        }
        byte[] mutated = PacketMutation.pickRandom(random).mutate(response, random);
        boolean hasQrBit = mutated.length > ID_BYTES && mutated[ID_BYTES] < 0;
        send(hasQrBit ? mutated : response, request);
        if (hasQrBit) {
            // Send the intact response too, so that a client that discarded the first does not time
            // out.
            send(response, request);
        }
    }

    /**
     * Returns only the header and question of a query. Clients' EDNS options are forwarded
     * unchanged and may be malformed.
     */
    private static byte[] stripRecords(byte[] query) throws IOException {
        int end =
                MessageLayout.parse(query)
                        .orElseThrow(() ->
                                new IOException(
                                        "the query is shorter than its section counts require"))
                        .questionEnd();
        byte[] question = Arrays.copyOf(query, end);
        Arrays.fill(question, ANCOUNT_OFFSET, MessageLayout.HEADER_BYTES, (byte) 0);
        return question;
    }

    private void send(byte[] response, DatagramPacket request) throws IOException {
        int length = Math.min(response.length, MAX_UDP_BYTES);
        socket.send(new DatagramPacket(response, length, request.getSocketAddress()));
    }

    private static Message responseTo(Message query, RandomGenerator random) throws IOException {
        Record question = query.getQuestion();
        var response = new Message(query.getHeader().getID());
        response.getHeader().setFlag(Flags.QR);
        response.addRecord(question, Section.QUESTION);
        var other = Name.fromString("other.test.");
        switch (random.nextInt(8)) {
            case 0 -> response.getHeader().setRcode(random.nextInt(16));
            case 1 -> {
                response.addRecord(cnameRecord(question.getName(), other), Section.ANSWER);
                response.addRecord(cnameRecord(other, question.getName()), Section.ANSWER);
            }
            case 2 -> response.addRecord(aRecord(other), Section.ANSWER);
            case 3 -> {
                for (int i = 0; i < 12; i++) {
                    response.addRecord(txtRecord(question.getName(), i), Section.ANSWER);
                }
            }
            case 4 -> response.getHeader().setFlag(Flags.TC);
            default -> response.addRecord(aRecord(question.getName()), Section.ANSWER);
        }
        return response;
    }

    private static Record cnameRecord(Name owner, Name target) {
        return new CNAMERecord(owner, DClass.IN, TTL_SECONDS, target);
    }

    private static Record aRecord(Name owner) {
        return new ARecord(owner, DClass.IN, TTL_SECONDS, InetAddress.ofLiteral("192.0.2.99"));
    }

    private static Record txtRecord(Name owner, int number) {
        return new TXTRecord(owner, DClass.IN, TTL_SECONDS, number + "x".repeat(200));
    }
}
