package dev.portolan.cli.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.StrayCopy;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

class MemberCleanupTest {
    @Test
    void aClaimKeepsTheOwnersThatOutlastTheUnjoin() {
        Map<String, Document> owners =
                Map.of(
                        "set",
                        object("'uid': 'set', 'labels': {'portolan.dev/federation': 'f'}"),
                        "pod",
                        object("'uid': 'pod', 'ownerReferences': [{'uid': 'set'}]"),
                        "backup",
                        object("'uid': 'backup'"));
        Document claim =
                object(
                        "'ownerReferences': [{'uid': 'set'}, {'uid': 'pod'}, {'uid': 'gone'},"
                                + " {'uid': 'backup'}]");

        assertThat(
                        MemberCleanup.lastingOwners(
                                claim,
                                owner ->
                                        Optional.ofNullable(
                                                owners.get(owner.path("uid").asText()))))
                .extracting(owner -> owner.path("uid").asText())
                .containsExactly("backup");
    }

    private static Document object(String metadata) {
        return Document.parse(("{'metadata': {" + metadata + "}}").replace('\'', '"'));
    }

    @Test
    void aStrayWorkloadStopsAnUnjoinAndAStrayClaimDoesNot() {
        MemberUnjoin.requireNoStrays(withStray("persistentvolumeclaims"));
        assertThatThrownBy(() -> MemberUnjoin.requireNoStrays(withStray("deployments.apps")))
                .hasMessageContaining("--orphan");
    }

    @Test
    void aMemberWhoseCopiesAreUnknownIsNotUnjoined() {
        var listing = Condition.of(MemberCluster.LISTED, false, "Listing", "", Instant.EPOCH);
        Document member =
                MemberClusterFixture.aCluster("fra")
                        .document()
                        .edit(root ->
                                root.putObject("status")
                                        .putArray("conditions")
                                        .add(Json.tree(listing)));

        assertThatThrownBy(() -> MemberUnjoin.requireNoStrays(MemberCluster.read(member)))
                .hasMessageContaining("still being listed");
    }

    private static MemberCluster withStray(String resource) {
        var stray = new StrayCopy(new TemplateRef(resource, "shop", "web", "uid"), false);
        return MemberCluster.read(
                MemberClusterFixture.aCluster("fra")
                        .document()
                        .edit(root -> root.withArray("/status/strays").add(Json.tree(stray))));
    }
}
