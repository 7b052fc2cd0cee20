package dev.portolan.dns.plugin.forward;

import static dev.portolan.dns.plugin.forward.Forwarding.ask;
import static dev.portolan.dns.plugin.forward.Forwarding.lastByte;
import static dev.portolan.dns.plugin.forward.Forwarding.question;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.fixture.Requests;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.Flags;
import org.xbill.DNS.GenericEDNSOption;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Section;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Tests connection reuse, upstream selection, health checks and failover of {@code forward} over real sockets.
 */
class ForwardIT {
    private final Forwarding forwarding = new Forwarding();

    @AfterEach
    void close() throws Exception {
        forwarding.close();
    }

    @Test
    void oneSocketServesQuestionAfterQuestion() throws IOException {
        FakeUpstream upstream = forwarding.keep(FakeUpstream.withAddress(1));
        Plugin forward = forwarding.plugin("forward . " + upstream.address());

        for (int i = 0; i < 10; i++) {
            assertThat(lastByte(ask(forward))).isEqualTo(1);
        }

        assertThat(upstream.asked()).isEqualTo(10);
        assertThat(upstream.clients()).isEqualTo(1);
    }

    @Test
    void aConnectionThatTheUpstreamHasClosedIsReplaced() throws IOException {
        FakeUpstream upstream = forwarding.keep(FakeUpstream.withAddress(1));
        Plugin forward =
                forwarding.plugin(
                        "forward . " + upstream.address() + " {\nforce_tcp\nexpire 50ms\n}");
        ask(forward);
        await().until(() -> upstream.closed() == 1);

        assertThat(lastByte(ask(forward))).isEqualTo(1);
        assertThat(upstream.clients()).isEqualTo(2);
    }

    @Test
    void roundRobinGoesRoundAndSequentialStays() throws IOException {
        String both =
                forwarding.keep(FakeUpstream.withAddress(1)).address()
                        + " "
                        + forwarding.keep(FakeUpstream.withAddress(2)).address();
        Plugin round = forwarding.plugin("forward . " + both + " {\npolicy round_robin\n}");
        Plugin sequential = forwarding.plugin("forward . " + both + " {\npolicy sequential\n}");

        assertThat(List.of(lastByte(ask(round)), lastByte(ask(round)), lastByte(ask(round))))
                .containsExactly(1, 2, 1);
        assertThat(List.of(lastByte(ask(sequential)), lastByte(ask(sequential))))
                .containsExactly(1, 1);
    }

    @Test
    void theNextUpstreamAnswersForOneThatIsSilentUntilThatIsBack() throws IOException {
        FakeUpstream silent = forwarding.keep(FakeUpstream.answering(query -> Optional.empty()));
        FakeUpstream other = forwarding.keep(FakeUpstream.withAddress(2));
        Plugin forward =
                forwarding.plugin(
                        """
                        forward . %s %s {
                            policy sequential
                            read_timeout 100ms
                            health_check 50ms
                        }
                        """
                                .formatted(silent.address(), other.address()));

        assertThat(lastByte(ask(forward))).isEqualTo(2);
        await().until(() -> silent.asked() >= 3);
        int before = silent.asked();
        assertThat(lastByte(ask(forward))).isEqualTo(2);
        assertThat(silent.asked()).isBetween(before, before + 1);

        silent.answerWith(query -> query.map(message -> FakeUpstream.address(message, 1)));
        await().until(() -> lastByte(ask(forward)) == 1);
    }

    @Test
    void whenAllAreDownOneIsAskedAllTheSameOrNone() throws IOException {
        FakeUpstream silent = forwarding.keep(FakeUpstream.answering(query -> Optional.empty()));
        String lines = "\nread_timeout 50ms\nhealth_check 20ms\nmax_fails 1\n";
        Plugin patient = forwarding.plugin("forward . " + silent.address() + " {" + lines + "}");
        Plugin hasty =
                forwarding.plugin(
                        "forward . "
                                + silent.address()
                                + " {"
                                + lines
                                + "failfast_all_unhealthy_upstreams\n}");

        assertThat(ask(patient).code()).isEqualTo(ResponseCode.SERVFAIL);
        await().until(() -> {
            Reply reply = ask(hasty);
            return reply.code() == ResponseCode.SERVFAIL
                    && reply.error().equals("all upstreams are down");
        });
    }

    @Test
    void failoverAsksTheNextUpstreamAndNextTheNextDirective() throws IOException {
        FakeUpstream refusing = forwarding.keep(FakeUpstream.withCode(ResponseCode.REFUSED));
        FakeUpstream missing = forwarding.keep(FakeUpstream.withCode(ResponseCode.NXDOMAIN));
        FakeUpstream empty = forwarding.keep(FakeUpstream.withCode(ResponseCode.NOERROR));
        FakeUpstream knowing = forwarding.keep(FakeUpstream.withAddress(4));

        Plugin forward =
                forwarding.plugin(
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
                                        missing.address(),
                                        empty.address(),
                                        knowing.address()));

        assertThat(lastByte(ask(forward))).isEqualTo(4);
        assertThat(List.of(refusing.asked(), missing.asked(), empty.asked(), knowing.asked()))
                .containsExactly(1, 1, 1, 1);
    }

    @Test
    void withoutAnotherDirectiveTheLastAnswerCounts() throws IOException {
        FakeUpstream missing = forwarding.keep(FakeUpstream.withCode(ResponseCode.NXDOMAIN));

        Plugin forward =
                forwarding.plugin("forward . " + missing.address() + " {\nnext NXDOMAIN\n}");

        assertThat(ask(forward).code()).isEqualTo(ResponseCode.NXDOMAIN);
    }

    @Test
    void optionsGoAlongAndAnAnswerForASubnetIsForThisClient() throws IOException {
        Set<Integer> seen = new HashSet<>();
        byte[] subnet = {0, 1, 24, 24, (byte) 192, 0, 2};
        FakeUpstream upstream =
                forwarding.keep(
                        FakeUpstream.answering(query -> {
                            Message reply = FakeUpstream.address(query.orElseThrow(), 1);
                            List<EDNSOption> options = query.orElseThrow().getOPT().getOptions();
                            options.forEach(option -> seen.add(option.getCode()));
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
        Plugin forward = forwarding.plugin("forward . " + upstream.address());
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
                        Requests.of(question().with(Optional.of(edns))),
                        request -> Reply.failure(ResponseCode.REFUSED, "", ""));

        assertThat(seen).containsExactly(EdnsOption.CLIENT_SUBNET);
        assertThat(reply.clientOnly()).isTrue();
        assertThat(reply.options()).containsExactly(new EdnsOption(8, subnet));
    }

    @Test
    void whatWasCutIsAskedForAgainOverTcpForClientsThatHaveIt() throws IOException {
        FakeUpstream upstream =
                forwarding.keep(
                        FakeUpstream.answering(query -> {
                            Message reply = FakeUpstream.address(query.orElseThrow(), 1);
                            reply.getHeader().setFlag(Flags.TC);
                            return Optional.of(reply);
                        }));
        Plugin forward = forwarding.plugin("forward . " + upstream.address() + " {\nprefer_udp\n}");

        forward.serve(
                Requests.of(question()).inBackground(),
                request -> Reply.failure(ResponseCode.REFUSED, "", ""));
        assertThat(upstream.clients()).isEqualTo(2);

        assertThat(ask(forward).truncated()).isTrue();
    }

    @Test
    void anAnswerThatEndsInTheMiddleCountsAsCut() throws IOException {
        FakeUpstream upstream = forwarding.keep(FakeUpstream.withAddress(1));
        upstream.cutDatagrams(40);

        assertThat(ask(forwarding.plugin("forward . " + upstream.address())).truncated()).isTrue();
    }
}
