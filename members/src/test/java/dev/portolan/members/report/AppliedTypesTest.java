package dev.portolan.members.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.observe.MemberView;
import dev.portolan.members.observe.Views;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.Set;

class AppliedTypesTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ResourceKey FRONT = ResourceKey.of(ResourceType.INGRESSES, "front");

    private final Document stored =
            AppliedTypes.next(
                            Document.empty(),
                            Optional.empty(),
                            Views.ready(FRA),
                            Set.of(FRONT.type()))
                    .orElseThrow();

    @Test
    void aTypeStaysListedUntilAReadyMemberShowsNoCopy() {
        assertThat(next(Views.ready(FRA))).as("before the first list").isEmpty();
        assertThat(next(Views.lost(Views.listed(FRA, FRONT)))).isEmpty();
        assertThat(next(Views.holding(FRA, FRONT, Document.empty()))).isEmpty();
        assertThat(next(Views.listed(FRA, FRONT)).map(AppliedTypes::read)).contains(Set.of());
    }

    @Test
    void theListSurvivesARewriteOfTheStatus() {
        var rewritten =
                AppliedTypes.next(
                        stored, Optional.of(Document.empty()), Views.ready(FRA), Set.of());
        assertThat(rewritten.map(AppliedTypes::read)).contains(Set.of(ResourceType.INGRESSES));
    }

    private Optional<Document> next(MemberView view) {
        return AppliedTypes.next(stored, Optional.empty(), view, Set.of());
    }
}
