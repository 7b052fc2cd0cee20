package dev.portolan.dns.plugin.forward;

import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

import javax.net.ServerSocketFactory;

/** A DNS server with scripted responses that listens on one port for both UDP and TCP. */
final class FakeUpstream implements AutoCloseable {
    private final ServerSocket server;
    private final DatagramSocket udpSocket;
    private final AtomicInteger queryCount = new AtomicInteger();
    private final AtomicInteger closedConnections = new AtomicInteger();
    private final Set<String> clients = ConcurrentHashMap.newKeySet();
    private volatile WireResponder responder;

    /** Maps a query to the messages to send. An exception closes a TCP connection. */
    interface WireResponder {
        List<byte[]> respond(Message query, boolean tcp) throws IOException;
    }

    /**
     * Starts the server on a free loopback port.
     *
     * @param socketFactory creates the TCP or TLS listener
     * @param responder maps a query to its response, or to empty to send none
     */
    FakeUpstream(ServerSocketFactory socketFactory, UnaryOperator<Optional<Message>> responder)
            throws IOException {
        this.responder = onWire(responder);
        this.server = socketFactory.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        this.udpSocket =
                new DatagramSocket(server.getLocalPort(), InetAddress.getLoopbackAddress());
        Thread.startVirtualThread(this::serveDatagrams);
        Thread.startVirtualThread(this::acceptStreams);
    }

    static FakeUpstream answering(UnaryOperator<Optional<Message>> responder) throws IOException {
        return new FakeUpstream(ServerSocketFactory.getDefault(), responder);
    }

    /** Starts a server that answers every query with 192.0.2.{@code lastOctet}. */
    static FakeUpstream withAddress(int lastOctet) throws IOException {
        return answering(query -> query.map(message -> addressResponse(message, lastOctet)));
    }

    static FakeUpstream withCode(int code) throws IOException {
        return answering(query -> query.map(message -> emptyResponse(message, code)));
    }

    void answerWith(UnaryOperator<Optional<Message>> newResponder) {
        responder = onWire(newResponder);
    }

    void answerOnWireWith(WireResponder newResponder) {
        responder = newResponder;
    }

    private static WireResponder onWire(UnaryOperator<Optional<Message>> responder) {
        return (query, _) ->
                responder.apply(Optional.of(query)).map(Message::toWire).stream().toList();
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    int queryCount() {
        return queryCount.get();
    }

    /** Returns the number of distinct client sockets seen so far. */
    int clientSocketCount() {
        return clients.size();
    }

    int closedConnections() {
        return closedConnections.get();
    }

    static Message addressResponse(Message query, int lastOctet) {
        Message reply = emptyResponse(query, 0);
        Record question = query.getQuestion();
        reply.addRecord(
                new ARecord(
                        question.getName(),
                        DClass.IN,
                        60,
                        InetAddress.ofLiteral("192.0.2." + lastOctet)),
                Section.ANSWER);
        return reply;
    }

    static Message emptyResponse(Message query, int code) {
        var reply = new Message(query.getHeader().getID());
        reply.getHeader().setFlag(Flags.QR);
        reply.getHeader().setRcode(code);
        reply.addRecord(query.getQuestion(), Section.QUESTION);
        return reply;
    }

    private void serveDatagrams() {
        byte[] buffer = new byte[4096];
        try {
            while (true) {
                var packet = new DatagramPacket(buffer, buffer.length);
                udpSocket.receive(packet);
                clients.add("udp " + packet.getPort());
                for (byte[] reply : replies(Arrays.copyOf(buffer, packet.getLength()), false)) {
                    udpSocket.send(
                            new DatagramPacket(reply, reply.length, packet.getSocketAddress()));
                }
            }
        } catch (IOException e) {
            assert udpSocket.isClosed();
        }
    }

    private void acceptStreams() {
        try {
            while (true) {
                Socket socket = server.accept();
                clients.add("tcp " + socket.getPort());
                Thread.startVirtualThread(() -> serve(socket));
            }
        } catch (IOException e) {
            assert server.isClosed();
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            var input = new DataInputStream(socket.getInputStream());
            var output = new DataOutputStream(socket.getOutputStream());
            while (true) {
                byte[] query = new byte[input.readUnsignedShort()];
                input.readFully(query);
                for (byte[] reply : replies(query, true)) {
                    output.writeShort(reply.length);
                    output.write(reply);
                    output.flush();
                }
            }
        } catch (IOException e) {
            closedConnections.incrementAndGet();
        }
    }

    private List<byte[]> replies(byte[] query, boolean tcp) throws IOException {
        queryCount.incrementAndGet();
        return responder.respond(new Message(query), tcp);
    }

    @Override
    public void close() throws IOException {
        udpSocket.close();
        server.close();
    }
}
