package dev.portolan.replication.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.controller.Controller;
import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.replication.fake.BreakableStore;
import dev.portolan.replication.fake.FakeEpochs;
import dev.portolan.replication.fake.FakeVolumeMemberPort;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

final class OperationSweeperTest {
    private static final Namespace SHOP = Namespace.of("shop");

    @AutoClose private final BreakableStore store = new BreakableStore();
    private VirtualTimeDriver driver;

    @BeforeEach
    void start() {
        var ports =
                new ReplicationControllers.Ports(
                        store,
                        store::state,
                        new FakeVolumeMemberPort(Map.of()),
                        new FakeEpochs(),
                        _ -> new PlacementPreview.NotSelected("no policy"),
                        CopyAdmission.NONE,
                        (_, _, _, _) -> {},
                        this::now);
        driver =
                new VirtualTimeDriver(
                        store,
                        new Term(1),
                        ports.events(),
                        List.of(
                                Controller.of(
                                        "sweep",
                                        Controller.Concurrency.PER_NAMESPACE,
                                        _ -> new OperationSweeper(ports))));
    }

    @Test
    void hourlyBackupsNeverFillANamespace() {
        for (int hour = 0; hour < 42 * 24; hour++) {
            finish("backup-" + hour, "", "Backup");
            driver.advance(Duration.ofHours(1));
        }

        assertThat(names()).hasSize(250).contains("backup-1007");
    }

    @Test
    void aMoveWithAChosenNameStaysSoThatNobodyRepeatsIt() {
        finish("from-git", "", "Failover");
        finish("db-failover-x", "'generateName': 'db-failover-',", "Failover");
        driver.advance(Duration.ofDays(29));
        assertThat(names()).hasSize(2);

        driver.advance(Duration.ofDays(2));
        assertThat(names()).containsExactly("from-git");
    }

    private void finish(String name, String metadata, String type) {
        store.put(
                new ResourceKey(ResourceType.RECOVERY_OPERATIONS, SHOP, name),
                Document.parse(
                        """
                        {'metadata': {%s 'namespace': 'shop', 'name': '%s'}, 'spec': {'application': 'db', 'type': '%s'},
                         'status': {'phase': 'Succeeded', 'completionTime': '%s'}}
                        """
                                .formatted(metadata, name, type, now())
                                .replace('\'', '"')));
    }

    private List<String> names() {
        return store.listLocal(ResourceType.RECOVERY_OPERATIONS, SHOP).stream()
                .map(stored -> stored.key().name())
                .toList();
    }

    private Instant now() {
        return Instant.EPOCH.plus(driver.elapsed());
    }
}
