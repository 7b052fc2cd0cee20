package dev.portolan.dns.zone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** Tests the zone lookups and invalid zones that the conformance cases do not cover. */
class ZoneTest {
    private static final DomainName ORIGIN = DomainName.parse("example.org.");
    private static final String ZONE =
            """
            $TTL 600
            @        SOA   ns hostmaster 7 3600 600 86400 60
            @        NS    ns
            ns       A     192.0.2.1
            www      A     192.0.2.2
            Mail     A     192.0.2.3
            *.wild   A     192.0.2.4
            chain0   CNAME chain1
            chain1   CNAME chain2
            chain2   CNAME www
            round    CNAME about
            about    CNAME round
            out      CNAME www.example.com.
            sub      NS    ns.sub
            ns.sub   A     192.0.2.5
            old      DNAME new
            a.new    A     192.0.2.6
            """;

    private final Zone zone = zone(ZONE);

    @ParameterizedTest
    @CsvSource({
        "www,        A,  NOERROR,  A",
        "www,        MX, NOERROR,  ''",
        "missing,    A,  NXDOMAIN, ''",
        "wild,       A,  NOERROR,  ''",
        "x.y.wild,   A,  NOERROR,  A",
        "chain0,     A,  NOERROR,  CNAME CNAME CNAME A",
        "a.old,      A,  NOERROR,  DNAME CNAME A",
        "b.old,      A,  NXDOMAIN, DNAME CNAME",
        "round,      A,  SERVFAIL, ''",
        "x.sub,      A,  NOERROR,  ''",
        "sub,        DS, NOERROR,  ''",
    })
    void returnsExpectedRcodeAndRecordTypes(String name, String type, String code, String types) {
        ZoneAnswer answer = lookup(name + ".example.org.", Type.value(type));

        assertThat(ResponseCode.name(answer.code())).isEqualTo(code);
        assertThat(
                        answer.answers().stream()
                                .map(record -> RecordType.name(record.type()))
                                .collect(Collectors.joining(" ")))
                .isEqualTo(types);
    }

    /** The examples are from RFC 6672, table 1. */
    @ParameterizedTest
    @CsvSource({
        "com.,              example.com.,   example.net.,   ''",
        "example.com.,      example.com.,   example.net.,   ''",
        "a.example.com.,    example.com.,   example.net.,   a.example.net.",
        "a.b.example.com.,  example.com.,   example.net.,   a.b.example.net.",
        "ab.example.com.,   b.example.com., example.net.,   ''",
        "a.x.example.com.,  x.example.com., example.net.,   a.example.net.",
        "cyc.example.com.,  example.com.,   c.example.com., cyc.c.example.com.",
        "shortloop.x.x.,    x.,             .,              shortloop.x.",
    })
    void dnameReplacesSuffixOfSubdomains(String name, String owner, String target, String result) {
        assertThat(
                        DnameSubstitution.apply(
                                        DomainName.parse(name),
                                        DomainName.parse(owner),
                                        DomainName.parse(target))
                                .map(DomainName::toString)
                                .orElse(""))
                .isEqualTo(result);
    }

    @Test
    void followsAtMostEightServiceBindings() {
        var text = new StringBuilder(ZONE);
        for (int i = 0; i < 50; i++) {
            text.append("s%d SVCB 0 s%d\n".formatted(i, i + 1));
        }
        var lookup = new ZoneLookup(zone(text.toString()), RecordType.SVCB, false, AnswerRules.RFC);
        assertThat(lookup.answer(DomainName.parse("s0.example.org.")).additional()).hasSize(8);
    }

    @Test
    void rejectsTooManyNsec3Iterations() {
        String text =
                ZONE
                        + "@ NSEC3PARAM 1 0 151 -\n%1$s NSEC3 1 0 151 - %1$s A\n"
                                .formatted("0".repeat(32));
        assertThatThrownBy(() -> ZoneFile.parse(text, ORIGIN))
                .hasMessageContaining("151 iterations");
    }

    @Test
    void reportsCnameTargetOutsideZone() {
        ZoneAnswer answer = lookup("out.example.org.", RecordType.A);

        assertThat(answer.externalTarget()).contains(DomainName.parse("www.example.com."));
    }

    @Test
    void preservesCaseOfQueryName() {
        assertThat(lookup("WWW.Example.ORG.", RecordType.A).answers())
                .extracting(record -> record.owner().toString())
                .containsExactly("WWW.Example.ORG.");
        assertThat(lookup("X.wild.EXAMPLE.org.", RecordType.A).answers())
                .extracting(record -> record.owner().toString())
                .containsExactly("X.wild.EXAMPLE.org.");
    }

    @Test
    void negativeTtlIsCappedBySoaMinimum() {
        assertThat(lookup("missing.example.org.", RecordType.A).authority())
                .extracting(ResourceRecord::ttl)
                .containsExactly(60L);
        assertThat(lookup("example.org.", RecordType.SOA).answers())
                .extracting(ResourceRecord::ttl)
                .containsExactly(600L);
    }

    @Test
    void onlyNamesWithoutRecordsAreUnknown() {
        assertThat(lookup("missing.example.org.", RecordType.A).isUnknownName()).isTrue();
        assertThat(lookup("wild.example.org.", RecordType.A).isUnknownName()).isTrue();
        assertThat(lookup("www.example.org.", RecordType.MX).isUnknownName()).isFalse();
        assertThat(lookup("b.old.example.org.", RecordType.A).isUnknownName()).isFalse();
    }

    @Test
    void aTransferBeginsAndEndsWithTheSoa() {
        List<ResourceRecord> records = zone.axfrRecords();

        assertThat(records).hasSize(zone.size() + 1);
        assertThat(records.getFirst().type()).isEqualTo(RecordType.SOA);
        assertThat(records.getLast().type()).isEqualTo(RecordType.SOA);
        assertThat(records.subList(1, records.size() - 1))
                .noneMatch(record -> record.type() == RecordType.SOA);
    }

    @ParameterizedTest
    @CsvSource({"7, 6, true", "7, 7, false", "7, 8, false", "1, 4294967295, true"})
    void serialComparisonWrapsAround(long serial, long other, boolean isNewer) {
        var timers = new Zone.Timers(serial, 0, 0, 0, 0);

        assertThat(timers.isNewerThan(other)).isEqualTo(isNewer);
        assertThat(timers.isOlderThan(other)).isEqualTo(!isNewer && serial != other);
    }

    @Test
    void rejectsMissingSoaAndUnusableNsec3Chain() {
        assertThatThrownBy(() -> ZoneFile.parse("www 60 A 192.0.2.1\n", ORIGIN))
                .isInstanceOf(ZoneException.class)
                .hasMessage("no SOA record for example.org.");
        assertThatThrownBy(() ->
                        ZoneFile.parse(
                                ZONE
                                        + "5dbb6bpqm6nbkufjdfn90luil64t0hoj 0 NSEC3 1 0 0 -"
                                        + " 5dbb6bpqm6nbkufjdfn90luil64t0hoj A\n",
                                ORIGIN))
                .isInstanceOf(ZoneException.class)
                .hasMessageContaining("none matches an NSEC3PARAM record");
    }

    private ZoneAnswer lookup(String name, int type) {
        return zone.lookup(DomainName.parse(name), type, false, AnswerRules.COREDNS);
    }

    private static Zone zone(String text) {
        try {
            return ZoneFile.parse(text, ORIGIN);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
