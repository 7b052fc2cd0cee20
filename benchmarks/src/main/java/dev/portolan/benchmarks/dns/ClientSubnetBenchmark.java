package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.ResultRow;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A benchmark of responses whose addresses are chosen and ordered by EDNS Client Subnet (RFC 7871).
 * The baseline is NSD serving static responses.
 */
final class ClientSubnetBenchmark {
    private static final double GOAL_RATIO = 0.8;
    private static final int ECS_OPTION_CODE = 8;
    private static final int FAMILY_IPV4 = 1;
    private static final int PREFIX_BITS = 24;

    private ClientSubnetBenchmark() {}

    static List<ResultRow> measure(ComparedDnsServers servers, boolean quick) throws IOException {
        RoundTiming timing = RoundTiming.of(quick);
        var withoutEcs = new UdpLoadGenerator();
        var withEcs = new UdpLoadGenerator(queries());
        DnsServerProcess portolan = servers.policy();
        var _ = withEcs.run(portolan, timing.warmUp());
        InterleavedRounds.Load load =
                (server, duration) ->
                        (server.equals(portolan) ? withEcs : withoutEcs).run(server, duration);
        String label = "UDP, the best 2 of 3 addresses for the client's network, as a share of ";
        return List.of(
                InterleavedRounds.run(timing, load, portolan, servers.nsd())
                        .throughputRow(label, portolan, servers.nsd(), GOAL_RATIO));
    }

    /** Builds one query per message ID. A quarter of them come from a member cluster's network. */
    private static byte[][] queries() {
        SplittableRandom random = new SplittableRandom(2);
        byte[][] queries = new byte[0x10000][];
        for (int id = 0; id < queries.length; id++) {
            byte[] query = SyntheticServices.query(id, random.nextInt(SyntheticServices.SERVICES));
            int network =
                    random.nextInt(4) == 0
                            ? 127 << 16 | 20 << 8 | random.nextInt(3)
                            : 198 << 16 | 18 << 8 | random.nextInt(256);
            queries[id] = withSubnet(query, network);
        }
        return queries;
    }

    /**
     * Appends an OPT record with an ECS option for a /24 network, given as its first three bytes.
     */
    private static byte[] withSubnet(byte[] query, int network) {
        ByteBuffer extended = ByteBuffer.allocate(query.length + 11 + 11).put(query);
        extended.put((byte) 0).putShort((short) 41).putShort((short) 1232).putInt(0);
        extended.putShort((short) 11).putShort((short) ECS_OPTION_CODE).putShort((short) 7);
        extended.putShort((short) FAMILY_IPV4).put((byte) PREFIX_BITS).put((byte) 0);
        extended.put((byte) (network >> 16)).put((byte) (network >> 8)).put((byte) network);
        extended.put(11, (byte) 1); // ARCOUNT = 1, for the OPT record
        return extended.array();
    }
}
