package dev.portolan.dns.plugin.secondary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.fixture.PluginUnderTest;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.Test;
import org.xbill.DNS.Opcode;

import java.util.Optional;

class SecondaryPluginTest {
    @Test
    void theLongestZoneOfAllDirectivesTakesANotify() {
        var plugin =
                PluginUnderTest.of(
"""
secondary example.org {
    transfer from 192.0.2.1
}
secondary lab.example.org {
    transfer from 127.0.0.1
}
""");
        var notify =
                new Query(
                        1,
                        Opcode.NOTIFY,
                        0,
                        DomainName.parse("lab.example.org"),
                        RecordType.SOA,
                        RecordType.CLASS_IN,
                        Optional.empty());

        assertThat(plugin.query(notify, _ -> Reply.drop("next")).code())
                .isEqualTo(ResponseCode.NOERROR);
    }
}
