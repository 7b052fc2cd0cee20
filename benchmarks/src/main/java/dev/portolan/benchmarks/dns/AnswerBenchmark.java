package dev.portolan.benchmarks.dns;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.dns.catalog.CatalogInformer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.ServerBlock;
import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.plugin.QueryMetadata;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.ServerContext;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.portolan.PortolanSetup;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.QueryDecoder;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ReplyEncoder;
import dev.portolan.dns.wire.ResponseCode;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * A JMH benchmark of one DNS query: decoding, service catalog lookup and encoding. It cycles
 * through all services on one thread, without sockets.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class AnswerBenchmark {
    private static final DomainName ZONE = DomainName.parse("clusterset.local.");
    private static final int MAX_UDP_BYTES = 1232;

    private final InMemoryStore store = new InMemoryStore();
    private final byte[][] queries = new byte[SyntheticServices.SERVICES][];
    private final ReplyEncoder encoder = new ReplyEncoder();
    private CatalogInformer feed;
    private Plugin plugin;
    private Request.ConnectionInfo connectionInfo;
    private int next;

    @Setup
    public void setUp() {
        SyntheticServices.writeTo(store);
        feed = CatalogInformer.start(store);
        SyntheticServices.awaitCatalog(feed);
        ServerBlock block = Corefile.parse(SyntheticServices.COREFILE).blocks().getFirst();
        PluginServices services =
                new PluginServices(
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        () -> Instant.EPOCH,
                        new SplittableRandom(1));
        var input =
                new SetupInput(
                        block.named("portolan"), List.of(ZONE), services, new ServerContext());
        plugin =
                new PortolanSetup("portolan", feed, ClientLocation.anywhere())
                        .setUp(input)
                        .orElseThrow();
        var client = new InetSocketAddress(InetAddress.getLoopbackAddress(), 53_000);
        connectionInfo = new Request.ConnectionInfo(client, client, DnsTransport.UDP, "dns://:53");
        for (int i = 0; i < queries.length; i++) {
            queries[i] = SyntheticServices.query(i, i);
        }
    }

    @TearDown
    public void close() {
        feed.close();
        store.close();
    }

    /** Answers one query. Returning the response length prevents dead-code elimination. */
    @Benchmark
    public int answer() {
        next = next + 1 == queries.length ? 0 : next + 1;
        byte[] bytes = queries[next];
        if (!(QueryDecoder.decode(bytes, bytes.length)
                instanceof QueryDecoder.Result.Valid decoded)) {
            throw new IllegalStateException("cannot decode the query");
        }
        Query query = decoded.query();
        Reply reply =
                plugin.serve(
                        new Request(
                                query,
                                connectionInfo,
                                ZONE,
                                new QueryMetadata(),
                                0,
                                Request.InternalResolver.REFUSE_ALL),
                        request -> Reply.failure(ResponseCode.REFUSED, "", "no plugin answered"));
        if (reply.answers().isEmpty()) {
            throw new IllegalStateException("no answer to " + query);
        }
        return encoder.encode(query, reply, MAX_UDP_BYTES);
    }
}
