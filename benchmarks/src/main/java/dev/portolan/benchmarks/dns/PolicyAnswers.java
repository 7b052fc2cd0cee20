package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.Row;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A benchmark of responses whose addresses are chosen and ordered by EDNS Client Subnet (RFC 7871). The baseline is NSD serving static responses.
 */
final class PolicyAnswers {
    private static final double SHARE = 0.8;
    private static final int CLIENT_SUBNET = 8;
    private static final int IPV4 = 1;
    private static final int PREFIX_BITS = 24;

    private PolicyAnswers() {}

    static List<Row> measure(NameServers servers, boolean quick) throws IOException {
        Pace pace = Pace.of(quick);
        var plain = new Questions();
        var named = new Questions(queries());
        NameServer ours = servers.policy();
        var _ = named.ask(ours.sockets().plain(), pace.warming());
        return List.of(
                Turns.take(
                                pace.rounds(),
                                pace.time(),
                                (server, time) ->
                                        (server.equals(ours) ? named : plain)
                                                .ask(server.sockets().plain(), time),
                                ours,
                                servers.nsd())
                        .rate(
                                "UDP, the best 2 of 3 addresses for the client's network, as a"
                                        + " share of ",
                                ours,
                                servers.nsd(),
                                SHARE));
    }

    /**
 * Builds one query per message ID. A quarter of them come from a member cluster's network.
 */
    private static byte[][] queries() {
        SplittableRandom random = new SplittableRandom(2);
        byte[][] queries = new byte[0x10000][];
        for (int id = 0; id < queries.length; id++) {
            byte[] query = Federation.query(id, random.nextInt(Federation.SERVICES));
            int network =
                    random.nextInt(4) == 0
                            ? 127 << 16 | 20 << 8 | random.nextInt(3)
                            : 198 << 16 | 18 << 8 | random.nextInt(256);
            queries[id] = withSubnet(query, network);
        }
        return queries;
    }

    private static byte[] withSubnet(byte[] query, int network) {
        ByteBuffer longer = ByteBuffer.allocate(query.length + 11 + 11).put(query);
        longer.put((byte) 0).putShort((short) 41).putShort((short) 1232).putInt(0);
        longer.putShort((short) 11).putShort((short) CLIENT_SUBNET).putShort((short) 7);
        longer.putShort((short) IPV4).put((byte) PREFIX_BITS).put((byte) 0);
        longer.put((byte) (network >> 16)).put((byte) (network >> 8)).put((byte) network);
        longer.put(11, (byte) 1); // ARCOUNT = 1, for the OPT record
        return longer.array();
    }
}
