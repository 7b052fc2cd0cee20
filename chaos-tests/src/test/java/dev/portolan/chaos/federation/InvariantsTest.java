package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Shows that the simulation's checks notice what they are for, and that a story shrinks. */
final class InvariantsTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({"persistentvolumeclaims, DATA_STAYS", "pods, PODS_RUN"})
    void noticesADeletionInAMember(String type, String invariant) {
        var federation = new VirtualFederation(1, directory);
        federation.play(new Act.Apply("files"), new Act.Wait(125));

        for (VirtualMember member : federation.members) {
            member.list(ResourceType.parse(type))
                    .forEach(object ->
                            member.store.write(Write.delete(object.key(), object.revision())));
        }

        assertThatThrownBy(() -> federation.play(new Act.Wait(1)))
                .hasMessageStartingWith(invariant);
    }

    @ParameterizedTest
    @CsvSource({
        "/spec/replicas, 1",
        "/spec/minReadySeconds, 1",
        "/spec/template/spec/containers/0/image, '\"busybox:2\"'"
    })
    @Tag("long")
    void anEditExcusesNoFurtherPod(String pointer, String value) {
        var federation = new VirtualFederation(1, directory);
        federation.play(
                new Act.Apply("queue"),
                new Act.Wait(125),
                new Act.Edit(Manifests.workload("queue"), pointer, value),
                new Act.Wait(20));

        federation.members.forEach(member ->
                member.delete(new ResourceKey(ResourceType.PODS, Manifests.APPS, "queue-0")));

        assertThatThrownBy(() -> federation.play(new Act.Wait(1)))
                .hasMessageStartingWith("PODS_RUN");
    }

    @Test
    void noticesALostWriteAndASecondWriter() {
        var alpha = new ClusterName("alpha");
        var beta = new ClusterName("beta");
        var ledger = new WriteLedger(new UserIntent());
        ledger.recordPromotion(alpha, 1, List.of(), Optional.empty());
        ledger.recordWrite(alpha, 1, 7);
        ledger.recordWrite(alpha, 1, 8);

        assertThatThrownBy(() -> ledger.recordPromotion(beta, 2, List.of(7), Optional.of(1)))
                .hasMessageStartingWith("DATA_STAYS");
        assertThatThrownBy(() -> ledger.recordWrite(beta, 2, 9))
                .hasMessageStartingWith("ONE_WRITER");
    }

    @Test
    void shrinksToTheActsThatMatter() {
        List<Act> needed = List.of(new Act.Wait(3), new Act.Wait(41));
        Function<List<Act>, Story> replay =
                acts ->
                        new Story(
                                1,
                                acts,
                                Optional.of(new Violation(Violation.Invariant.PODS_RUN, "planted"))
                                        .filter(_ -> acts.containsAll(needed)),
                                0);

        Story shrunk =
                replay.apply(IntStream.range(0, 50).<Act>mapToObj(Act.Wait::new).toList())
                        .shrink(replay);

        assertThat(shrunk.acts()).isEqualTo(needed);
    }
}
