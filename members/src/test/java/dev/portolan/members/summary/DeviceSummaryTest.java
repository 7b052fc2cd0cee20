package dev.portolan.members.summary;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.model.cluster.DeviceCatalog;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

final class DeviceSummaryTest {
    @Test
    void thousandsOfDevicesBecomeTheirModels() {
        Map<ResourceKey, Document> slices = new HashMap<>();
        for (int node = 0; node < 2_000; node++) {
            slices.put(ResourceKey.of(ResourceType.RESOURCE_SLICES, "s" + node), slice(node, 2));
        }
        slices.put(ResourceKey.of(ResourceType.RESOURCE_SLICES, "outdated"), slice(1, 1));

        DeviceSummary summary =
                DeviceSummary.of(
                        new MemberSnapshot(
                                Map.of(
                                        ResourceType.RESOURCE_SLICES,
                                        slices,
                                        ResourceType.DEVICE_CLASSES,
                                        Map.of(),
                                        ResourceType.RESOURCE_CLAIMS,
                                        Map.of()),
                                true));

        assertThat(summary.catalog().orElseThrow().drivers())
                .containsExactly(
                        new DeviceCatalog.Driver(
                                "x.io",
                                List.of(Map.of("model", "int:0"), Map.of("model", "int:1")),
                                List.of("uuid"),
                                true));
        assertThat(summary.stocks().row("n1").values())
                .containsExactly(new DeviceSummary.Stock(8, 0b10));
    }

    @Test
    void aMemberThatHidesItsDevicesIsNotTakenToHaveNone() {
        assertThat(DeviceSummary.of(MemberSnapshot.EMPTY).catalog()).isEmpty();
    }

    private static Document slice(int node, int generation) {
        return Document.empty()
                .edit(root -> {
                    ObjectNode spec =
                            root.putObject("spec")
                                    .put("driver", "x.io")
                                    .put("nodeName", "n" + node);
                    spec.putObject("pool").put("name", "n" + node).put("generation", generation);
                    for (int index = 0; index < 8; index++) {
                        ObjectNode attributes =
                                spec.withArray("/devices").addObject().putObject("attributes");
                        attributes.putObject("uuid").put("string", node + "-" + index);
                        attributes.putObject("model").put("int", node % 2);
                    }
                });
    }
}
