package dev.portolan.replication.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.VolumeGroupFixture;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.fake.FakeVolumeMember;
import dev.portolan.replication.fake.LoopbackAgentNetwork;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.StagedGeneration;
import dev.portolan.replication.generation.WritePause;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

class VolumeHandoverIT {
    private static final GroupName GROUP = GroupName.parse("shop/orders/data");

    @TempDir Path root;

    /**
     * The controller has chosen generation 1 for epoch 3, and two more of epoch 2 arrive before the
     * spec.
     */
    @ParameterizedTest
    @CsvSource({"2, generation 3", "1, generation 1"})
    void usesALateGenerationOnlyIfNoRollbackCanLieBetween(long epochOfChosen, String restored)
            throws IOException {
        var member = new FakeVolumeMember(root.resolve("claims"));
        Path volume = member.createClaimDirectory("data");
        GenerationStore store = GenerationStore.open(GROUP, root.resolve("store"));
        store.spare(new Generation(1));
        for (int number = 1; number <= 3; number++) {
            Files.writeString(volume.resolve("file"), "generation " + number);
            var id =
                    new GenerationId(
                            new Epoch(number == 1 ? epochOfChosen : 2), new Generation(number));
            try (StagedGeneration staged =
                    store.stageSnapshot(
                            id, Map.of("data", volume), WritePause.stoppedAt(Instant.EPOCH))) {
                staged.commit();
            }
        }
        Files.writeString(volume.resolve("file"), "stale");
        var spec =
                VolumeGroupFixture.spec(
                        GROUP, VolumeGroup.Role.Primary, List.of("data"), new Epoch(3));
        var ports =
                new AgentPorts(
                        member,
                        member,
                        AgentNode.WHOLE_MEMBER,
                        new LoopbackAgentNetwork(),
                        new AgentClock(() -> 0, () -> Instant.EPOCH),
                        PauseBarrier.NEVER_PAUSED);

        new VolumeHandover(ports, new LocalGenerations(store))
                .promote(
                        new VolumeGroup(
                                GROUP.namespace(), "orders-data", spec, VolumeGroupStatus.EMPTY),
                        EpochLedger.initial(GROUP.toString(), GROUP.namespace()).applySpec(spec),
                        new Generation(1),
                        Map.of("data", volume));

        assertThat(volume.resolve("file")).hasContent(restored);
    }
}
