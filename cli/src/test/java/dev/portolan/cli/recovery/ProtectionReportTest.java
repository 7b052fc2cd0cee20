package dev.portolan.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;
import dev.portolan.model.volume.ProtectedApplication;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;

class ProtectionReportTest {
    @Test
    void namesBothPrimariesDuringAMove() {
        Document application =
                Document.parse(
                        """
                        {"metadata": {"namespace": "shop", "name": "db"},
                         "spec": {"policy": "gold",
                                  "workload": {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "db"}},
                         "status": {"phase": "FailingOver", "primary": "ams", "replicas": [{"member": "ams"}],
                                    "recovery": {"type": "Failover", "from": "ams", "to": "lon",
                                                 "startTime": "2026-01-01T00:00:00Z"}}}
                        """);
        var report = new ProtectionReport(List.of(ProtectedApplication.read(application)));

        assertThat(report.text(Instant.EPOCH)).contains("FailingOver  ams -> lon");
    }
}
