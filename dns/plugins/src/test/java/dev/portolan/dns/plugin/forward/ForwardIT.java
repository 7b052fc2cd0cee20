package dev.portolan.dns.plugin.forward;

import static dev.portolan.dns.plugin.forward.ForwardFixture.lastOctet;
import static dev.portolan.dns.plugin.forward.ForwardFixture.resolve;
import static dev.portolan.dns.plugin.forward.ForwardFixture.sampleQuery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.GenericEDNSOption;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Section;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tests connection reuse, upstream selection, health checks and failover of {@code forward} over
 * real sockets.
 */
class ForwardIT {
    private final ForwardFixture fixture = new ForwardFixture();

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void reusesSocketForConsecutiveQueries() throws IOException {
        FakeUpstream upstream = fixture.closeAfterTest(FakeUpstream.withAddress(1));
        Plugin forward = fixture.startPlugin("forward . " + upstream.address());

        for (int i = 0; i < 10; i++) {
            assertThat(lastOctet(resolve(forward))).isEqualTo(1);
        }

        assertThat(upstream.queryCount()).isEqualTo(10);
        assertThat(upstream.clientSocketCount()).isEqualTo(1);
    }

    @Test
    void replacesExpiredIdleConnection() throws IOException {
        FakeUpstream upstream = fixture.closeAfterTest(FakeUpstream.withAddress(1));
        Plugin forward =
                fixture.startPlugin(
                        "forward . " + upstream.address() + " {\nforce_tcp\nexpire 50ms\n}");
        resolve(forward);
        await().until(() -> upstream.closedConnections() == 1);

        assertThat(lastOctet(resolve(forward))).isEqualTo(1);
        assertThat(upstream.clientSocketCount()).isEqualTo(2);
    }

    @Test
    void roundRobinRotatesAndSequentialUsesFirstUpstream() throws IOException {
        String upstreams =
                fixture.closeAfterTest(FakeUpstream.withAddress(1)).address()
                        + " "
                        + fixture.closeAfterTest(FakeUpstream.withAddress(2)).address();
        Plugin roundRobin =
                fixture.startPlugin("forward . " + upstreams + " {\npolicy round_robin\n}");
        Plugin sequential =
                fixture.startPlugin("forward . " + upstreams + " {\npolicy sequential\n}");

        assertThat(
                        List.of(
                                lastOctet(resolve(roundRobin)),
                                lastOctet(resolve(roundRobin)),
                                lastOctet(resolve(roundRobin))))
                .containsExactly(1, 2, 1);
        assertThat(List.of(lastOctet(resolve(sequential)), lastOctet(resolve(sequential))))
                .containsExactly(1, 1);
    }

    /** Without health checks, only a failover within one query reaches the second upstream. */
    @Test
    void failsOverFromUnresponsiveUpstream() throws IOException {
        FakeUpstream silent =
                fixture.closeAfterTest(FakeUpstream.answering(query -> Optional.empty()));
        Plugin forward = startWithHealthyFallback(silent, "max_fails 0");

        await().until(() -> lastOctet(resolve(forward)) == 2);
        await().until(() -> silent.queryCount() > 0);
    }

    @Test
    void skipsUnresponsiveUpstreamUntilItRecovers() throws IOException {
        var forwarded = new AtomicInteger();
        FakeUpstream silent =
                fixture.closeAfterTest(
                        FakeUpstream.answering(query -> {
                            // Health checks ask for the NS records of the root.
                            if (query.orElseThrow().getQuestion().getType() == RecordType.A) {
                                forwarded.incrementAndGet();
                            }
                            return Optional.empty();
                        }));
        Plugin forward = startWithHealthyFallback(silent, "health_check 50ms");

        await().until(() -> lastOctet(resolve(forward)) == 2 && forwarded.get() > 0);
        await().atMost(Duration.ofSeconds(30))
                .until(() -> {
                    int before = forwarded.get();
                    return lastOctet(resolve(forward)) == 2 && forwarded.get() == before;
                });

        silent.answerWith(query -> query.map(message -> FakeUpstream.addressResponse(message, 1)));
        await().until(() -> lastOctet(resolve(forward)) == 1);
    }

    /** The fallback can miss the short timeout on a busy machine, so the callers retry. */
    private Plugin startWithHealthyFallback(FakeUpstream first, String option) throws IOException {
        FakeUpstream fallback = fixture.closeAfterTest(FakeUpstream.withAddress(2));
        return fixture.startPlugin(
                """
                forward . %s %s {
                    policy sequential
                    read_timeout 100ms
                    %s
                }
                """
                        .formatted(first.address(), fallback.address(), option));
    }

    @Test
    void answersServfailWhenAllUpstreamsAreDown() throws IOException {
        FakeUpstream silent =
                fixture.closeAfterTest(FakeUpstream.answering(query -> Optional.empty()));
        String lines = "\nread_timeout 50ms\nhealth_check 20ms\nmax_fails 1\n";
        Plugin defaultMode =
                fixture.startPlugin("forward . " + silent.address() + " {" + lines + "}");
        Plugin failFast =
                fixture.startPlugin(
                        "forward . "
                                + silent.address()
                                + " {"
                                + lines
                                + "failfast_all_unhealthy_upstreams\n}");

        assertThat(resolve(defaultMode).code()).isEqualTo(ResponseCode.SERVFAIL);
        await().until(() -> {
            Reply reply = resolve(failFast);
            return reply.code() == ResponseCode.SERVFAIL
                    && reply.error().equals("all upstreams are down");
        });
    }

    @Test
    void failoverTriesNextUpstreamAndNextTriesNextDirective() throws IOException {
        FakeUpstream refusing = fixture.closeAfterTest(FakeUpstream.withCode(ResponseCode.REFUSED));
        FakeUpstream nxdomain =
                fixture.closeAfterTest(FakeUpstream.withCode(ResponseCode.NXDOMAIN));
        FakeUpstream nodata = fixture.closeAfterTest(FakeUpstream.withCode(ResponseCode.NOERROR));
        FakeUpstream answering = fixture.closeAfterTest(FakeUpstream.withAddress(4));

        Plugin forward =
                fixture.startPlugin(
                        """
                        forward . %s %s {
                            policy sequential
                            failover REFUSED
                            next NXDOMAIN
                        }
                        forward . %s {
                            next_on_nodata
                        }
                        forward . %s
                        """
                                .formatted(
                                        refusing.address(),
                                        nxdomain.address(),
                                        nodata.address(),
                                        answering.address()));

        assertThat(lastOctet(resolve(forward))).isEqualTo(4);
        assertThat(
                        List.of(
                                refusing.queryCount(),
                                nxdomain.queryCount(),
                                nodata.queryCount(),
                                answering.queryCount()))
                .containsExactly(1, 1, 1, 1);
    }

    @Test
    void returnsLastResponseWhenNoDirectiveRemains() throws IOException {
        FakeUpstream nxdomain =
                fixture.closeAfterTest(FakeUpstream.withCode(ResponseCode.NXDOMAIN));

        Plugin forward =
                fixture.startPlugin("forward . " + nxdomain.address() + " {\nnext NXDOMAIN\n}");

        assertThat(resolve(forward).code()).isEqualTo(ResponseCode.NXDOMAIN);
    }

    @Test
    void forwardsClientSubnetAndMarksScopedResponseClientSpecific() throws IOException {
        Set<Integer> forwardedOptions = new HashSet<>();
        byte[] subnet = {0, 1, 24, 24, (byte) 192, 0, 2};
        FakeUpstream upstream =
                fixture.closeAfterTest(
                        FakeUpstream.answering(query -> {
                            Message reply = FakeUpstream.addressResponse(query.orElseThrow(), 1);
                            List<EDNSOption> options = query.orElseThrow().getOPT().getOptions();
                            options.forEach(option -> forwardedOptions.add(option.getCode()));
                            reply.addRecord(
                                    new OPTRecord(
                                            1232,
                                            0,
                                            0,
                                            0,
                                            List.of(
                                                    new GenericEDNSOption(
                                                            EdnsOption.CLIENT_SUBNET, subnet))),
                                    Section.ADDITIONAL);
                            return Optional.of(reply);
                        }));
        Plugin forward = fixture.startPlugin("forward . " + upstream.address());
        var edns =
                new Query.Edns(
                        1232,
                        0,
                        false,
                        List.of(
                                new EdnsOption(
                                        EdnsOption.CLIENT_SUBNET,
                                        new byte[] {0, 1, 24, 0, (byte) 192, 0, 2}),
                                new EdnsOption(EdnsOption.COOKIE, new byte[8])));

        Reply reply =
                forward.serve(
                        DnsTestRequests.of(sampleQuery().withEdns(Optional.of(edns))),
                        request -> Reply.failure(ResponseCode.REFUSED, "", ""));

        assertThat(forwardedOptions).containsExactly(EdnsOption.CLIENT_SUBNET);
        assertThat(reply.isClientSpecific()).isTrue();
        assertThat(reply.options()).containsExactly(new EdnsOption(8, subnet));
    }
}
