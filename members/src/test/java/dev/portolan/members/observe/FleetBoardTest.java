package dev.portolan.members.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.connect.MemberDirectory;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

class FleetBoardTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");
    private static final ResourceKey WEB =
            new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("shop"), "web");

    private final FleetBoard board = new FleetBoard();

    @BeforeEach
    void runInBothMembers() {
        board.update(FRA, _ -> Views.running(FRA, WEB, 1));
        board.update(LON, _ -> Views.running(LON, WEB, 2));
    }

    @Test
    void listenersLearnWhichCopiesChanged() {
        List<Set<ResourceKey>> changes = new ArrayList<>();
        board.onChange((_, copies) -> changes.add(copies));

        board.update(FRA, _ -> Views.running(FRA, WEB, 1));
        board.setProblems(FRA, Map.of(WEB, "refused"));
        board.update(FRA, _ -> Views.running(FRA, WEB, 3));

        assertThat(changes).containsExactly(Set.of(), Set.of(WEB));
    }

    @Test
    void copiesGoWithTheReadinessOfTheirMember() {
        assertThat(board.copies().get(WEB)).containsOnlyKeys(FRA, LON);
        board.setUnusable(FRA, MemberDirectory.Reason.CredentialsInvalid, "expired");
        assertThat(board.copies().get(WEB)).containsOnlyKeys(LON);
        board.remove(LON);
        assertThat(board.copies()).isEmpty();
    }
}
