package dev.portolan.dns.plugin.secondary;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.zone.Zone;

import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.SOARecord;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

class IncomingTransferTest {
    @Test
    void anEndlessTransferIsAborted() {
        var transfer = new IncomingTransfer(10_000);
        var record = ResourceRecord.txt(DomainName.ROOT, 1, "x".repeat(100)).toRecord();
        transfer.startAXFR();
        assertThatThrownBy(
                        () -> {
                            for (int i = 0; i < 100; i++) {
                                transfer.handleRecord(record);
                            }
                        })
                .hasMessageContaining("more than 10000 bytes");
    }

    @Test
    void everyAncestorOfADeepNameCounts() {
        var transfer = new IncomingTransfer(10_000);
        transfer.startAXFR();
        assertThatThrownBy(() ->
                        transfer.handleRecord(
                                ResourceRecord.txt(DomainName.parse("a.".repeat(120)), 1, "x")
                                        .toRecord()))
                .hasMessageContaining("more than 10000 bytes");
    }

    @Test
    void incrementsCannotGrowAZoneBeyondTheLimit() throws Exception {
        var soa = new SOARecord(Name.root, DClass.IN, 1, Name.root, Name.root, 1, 1, 1, 1, 1);
        List<ResourceRecord> records = new ArrayList<>(List.of(ResourceRecord.of(soa)));
        IntStream.range(0, 100)
                .forEach(i -> records.add(ResourceRecord.txt(DomainName.parse("n" + i), 1, "x")));
        Zone previous = Zone.of(DomainName.ROOT, records);
        var transfer = new IncomingTransfer(10_000);
        transfer.startIXFR();
        transfer.startIXFRDeletes(soa);
        transfer.startIXFRAdds(soa);

        assertThatThrownBy(() -> transfer.applyTo(previous))
                .hasMessageContaining("more than 10000 bytes");
    }
}
