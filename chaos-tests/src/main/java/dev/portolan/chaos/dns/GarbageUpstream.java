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
 * A misbehaving upstream DNS server on loopback. Its responses include unrelated records and CNAME loops. About half are also corrupted, sometimes after a copy with a wrong ID. The question determines the response.
 */
final class GarbageUpstream implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(GarbageUpstream.class);
    private static final int TTL = 5;
    private static final int ID = 2;
    private static final int RECORDS = 6;
    private static final int MAX_UDP = 4096;

    private final DatagramSocket socket;

    private GarbageUpstream(DatagramSocket socket) {
        this.socket = socket;
    }

    static GarbageUpstream open() throws IOException {
        var upstream =
                new GarbageUpstream(
                        new DatagramSocket(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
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
        var packet = new DatagramPacket(new byte[MAX_UDP], MAX_UDP);
        while (!socket.isClosed()) {
            try {
                packet.setLength(MAX_UDP);
                socket.receive(packet);
                answer(Arrays.copyOf(packet.getData(), packet.getLength()), packet);
            } catch (IOException | RuntimeException e) {
                if (!socket.isClosed()) {
                    log.debug("event=chaos.upstream.failed", e);
                }
            }
        }
    }

    private void answer(byte[] query, DatagramPacket from) throws IOException {
        var question = new Message(questionOf(query));
        var random = new SplittableRandom(question.getQuestion().hashCode());
        byte[] answer = answerTo(question, random).toWire(MAX_UDP);
        if (question.getQuestion().getName().equals(Name.root) || random.nextBoolean()) {
            send(answer, from);
            return;
        }
        if (random.nextInt(4) == 0) {
            byte[] forged = answer.clone();
            forged[0] ^= 1;
            send(forged, from);
        }
        byte[] spoiled = Mutation.any(random).spoil(answer, random);
        boolean isAnswer = spoiled.length > ID && spoiled[ID] < 0;
        send(isAnswer ? spoiled : answer, from);
        if (isAnswer) {
            // Send the intact response too, so that a client that discarded the first does not time
            // out.
            send(answer, from);
        }
    }

    /**
 * Returns only the header and question of a query. Clients' EDNS options are forwarded unchanged and may be malformed.
 */
    private static byte[] questionOf(byte[] query) throws IOException {
        int end =
                MessageOutline.of(query)
                        .orElseThrow(() -> new IOException("the query is shorter than its section counts require"))
                        .questionEnd();
        byte[] question = Arrays.copyOf(query, end);
        Arrays.fill(question, RECORDS, MessageOutline.HEADER, (byte) 0);
        return question;
    }

    private void send(byte[] answer, DatagramPacket from) throws IOException {
        socket.send(
                new DatagramPacket(
                        answer, Math.min(answer.length, MAX_UDP), from.getSocketAddress()));
    }

    private static Message answerTo(Message query, RandomGenerator random) throws IOException {
        Record asked = query.getQuestion();
        var answer = new Message(query.getHeader().getID());
        answer.getHeader().setFlag(Flags.QR);
        answer.addRecord(asked, Section.QUESTION);
        var other = Name.fromString("other.test.");
        switch (random.nextInt(8)) {
            case 0 -> answer.getHeader().setRcode(random.nextInt(16));
            case 1 -> {
                answer.addRecord(alias(asked.getName(), other), Section.ANSWER);
                answer.addRecord(alias(other, asked.getName()), Section.ANSWER);
            }
            case 2 -> answer.addRecord(address(other), Section.ANSWER);
            case 3 -> {
                for (int i = 0; i < 12; i++) {
                    answer.addRecord(text(asked.getName(), i), Section.ANSWER);
                }
            }
            case 4 -> answer.getHeader().setFlag(Flags.TC);
            default -> answer.addRecord(address(asked.getName()), Section.ANSWER);
        }
        return answer;
    }

    private static Record alias(Name from, Name to) {
        return new CNAMERecord(from, DClass.IN, TTL, to);
    }

    private static Record address(Name owner) {
        return new ARecord(owner, DClass.IN, TTL, InetAddress.ofLiteral("192.0.2.99"));
    }

    private static Record text(Name owner, int number) {
        return new TXTRecord(owner, DClass.IN, TTL, number + "x".repeat(200));
    }
}
