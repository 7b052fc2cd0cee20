package dev.portolan.dns.plugin.secondary;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ResourceRecord;

import org.junit.jupiter.api.Test;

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
}
