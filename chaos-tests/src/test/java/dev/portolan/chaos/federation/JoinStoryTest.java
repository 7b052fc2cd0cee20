package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Condition;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

final class JoinStoryTest {
    @Test
    void aLargeMemberSaysThatItIsBeingListedAndIsReadyOnceItIsKnown(@TempDir Path directory) {
        var federation = new VirtualFederation(1, directory);
        federation.startMember("delta");
        VirtualMember delta = federation.member("delta");
        delta.hidePodsFor(Duration.ofMinutes(2));
        Supplier<MemberCluster> stored =
                () ->
                        MemberCluster.read(
                                federation
                                        .operator
                                        .get(MemberCluster.key(delta.name))
                                        .orElseThrow());

        federation.play(new Act.Join("delta", "cloud", List.of(4)), new Act.Wait(110));
        assertThat(stored.get().status().conditions())
                .singleElement()
                .returns(MemberCluster.LISTED, Condition::type)
                .returns("False", Condition::status);
        assertThat(stored.get().lostSince()).isEmpty();

        federation.play(new Act.Wait(20));
        assertThat(stored.get().isReady()).isTrue();
        assertThat(stored.get().status().nodeShapes()).isNotEmpty();
        assertThat(stored.get().condition(MemberCluster.LISTED)).isEmpty();
    }
}
