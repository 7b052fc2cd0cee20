package dev.portolan.daemon.resolver;

import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;

/**
 * The query load with which {@code deploy/class-archive} trains the resolver's AOT cache. The
 * resolver must have started from {@link TrainingCatalog}.
 *
 * <p>Most queries repeat an earlier name, and a few use a new one. One in six has mixed case, so
 * its response is built from scratch. Pauses between rounds let the JIT catch up. The name {@code
 * ns.example.org}, from a zone file, is queried only once.
 */
public final class TrainingQueries {
    private static final int ROUNDS = 8;
    private static final int BATCHES_PER_ROUND = 2_500;

    /** One in this many batches includes a name that has not been queried before. */
    private static final int BATCHES_PER_NEW_NAME = 50;

    private static final Duration ROUND_PAUSE = Duration.ofMillis(300);
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int ANCOUNT_LOW_BYTE_OFFSET = 7;

    private static final String ZONE = ".shop.svc.clusterset.local.";

    private TrainingQueries() {}

    /**
     * Sends the queries to the loopback port given as the only argument.
     *
     * @throws IOException if a query times out or a sample name does not resolve
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        send(Integer.parseInt(arguments[0]), ROUNDS, BATCHES_PER_ROUND);
    }

    static void send(int port, int rounds, int batches) throws IOException, InterruptedException {
        byte[] cachedQuery = encodeQuery("web" + ZONE, Type.A);
        byte[][] queries = {
            cachedQuery,
            cachedQuery,
            cachedQuery,
            encodeQuery("wEb" + ZONE, Type.A),
            encodeQuery("web" + ZONE, Type.AAAA),
            encodeQuery("none" + ZONE, Type.A)
        };
        try (var socket = new DatagramSocket()) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(InetAddress.getLoopbackAddress(), port);
            requireAddress(socket, cachedQuery);
            for (int round = 0; round < rounds; round++) {
                for (int batch = 0; batch < batches; batch++) {
                    if (batch % BATCHES_PER_NEW_NAME == 0) {
                        queries[0] = encodeQuery("new-" + round + "-" + batch + ZONE, Type.A);
                    }
                    for (byte[] query : queries) {
                        socket.send(new DatagramPacket(query, query.length));
                    }
                    queries[0] = cachedQuery;
                    for (int i = 0; i < queries.length; i++) {
                        var _ = receive(socket);
                    }
                }
                Thread.sleep(ROUND_PAUSE);
            }
            // Query the zone file last, so that the profiles recorded above do not depend on the
            // classes of optional plugins.
            requireAddress(socket, encodeQuery("ns.example.org.", Type.A));
        }
    }

    private static void requireAddress(DatagramSocket socket, byte[] query) throws IOException {
        socket.send(new DatagramPacket(query, query.length));
        if (receive(socket)[ANCOUNT_LOW_BYTE_OFFSET] == 0) {
            throw new IOException("the resolver does not serve the sample records");
        }
    }

    private static byte[] receive(DatagramSocket socket) throws IOException {
        var packet = new DatagramPacket(new byte[512], 512);
        socket.receive(packet);
        return packet.getData();
    }

    /** Encodes a query with dig's EDNS buffer size of 1232 bytes. */
    private static byte[] encodeQuery(String name, int type) throws TextParseException {
        Message query = Message.newQuery(Record.newRecord(Name.fromString(name), type, DClass.IN));
        query.addRecord(new OPTRecord(1232, 0, 0), Section.ADDITIONAL);
        return query.toWire();
    }
}
