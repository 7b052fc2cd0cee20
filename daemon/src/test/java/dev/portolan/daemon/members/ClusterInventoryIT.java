package dev.portolan.daemon.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.propagation.apply.MemberWriteObserver;
import dev.portolan.propagation.runtime.MembersRuntime;

import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Tests the ClusterProfiles and ClusterProperties of the members {@code fra} and {@code lon}. */
@Timeout(120)
class ClusterInventoryIT {
    private static final String CLUSTER_ID = "cluster.clusterset.k8s.io";
    private static final ResourceKey PROFILE =
            new ResourceKey(ResourceType.CLUSTER_PROFILES, Namespace.SYSTEM, "fra");
    private static final ResourceKey FRA = ResourceKey.of(ResourceType.MEMBER_CLUSTERS, "fra");
    private static final ResourceKey LON = ResourceKey.of(ResourceType.MEMBER_CLUSTERS, "lon");

    private final InMemoryStore federation = new InMemoryStore();
    private final ApiOnlyMember fra = new ApiOnlyMember("fra");
    private final ApiOnlyMember lon = new ApiOnlyMember("lon");
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final Leadership leadership = Leadership.always(new Term(3));
    private final EventSink sink =
            (object, _, reason, _) -> events.add(object.key().name() + " " + reason);
    private final MembersRuntime runtime =
            MembersRuntime.start(
                    new ControllerRuntime.Ports(federation, leadership, sink),
                    federation,
                    MemberWriteObserver.NONE,
                    MembersRuntime.Extensions.NONE,
                    MembersOptions.DEMO,
                    new FederationUid("the-federation"),
                    InstantSource.system());
    private final ControllerRuntime controllers =
            ControllerRuntime.start(
                    new ControllerRuntime.Ports(federation, leadership, sink),
                    runtime.controllers());

    @AfterEach
    void stop() {
        controllers.close();
        runtime.close();
        fra.close();
        lon.close();
        federation.close();
    }

    @Test
    void publishesAddressAndAuthorityButNoCredential() {
        String authority = fra.credentials().caCertificate().orElseThrow();
        fra.join(federation);
        eventually(() -> assertThat(profile().at("status", "accessProviders")).hasSize(1));
        String withKey =
                authority + "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n";
        edit(
                new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "member-fra"),
                root ->
                        root.withObject("/data")
                                .put(
                                        "ca.crt",
                                        Base64.getEncoder()
                                                .encodeToString(withKey.getBytes(UTF_8))));
        edit(FRA, root -> root.withObject("/metadata/labels").put("tier", "gold"));

        eventually(() -> assertThat(profile().labels()).containsEntry("tier", "gold"));
        JsonNode cluster = profile().node().at("/status/accessProviders/0/cluster");
        assertThat(cluster.fieldNames())
                .toIterable()
                .containsExactly("server", "certificate-authority-data", "extensions");
        assertThat(cluster.path("server").asText()).isEqualTo(fra.url());
        assertThat(Base64.getDecoder().decode(cluster.path("certificate-authority-data").asText()))
                .asString(UTF_8)
                .isEqualTo(authority);

        edit(FRA, root -> root.withObject("/spec").put("mode", "Pull"));
        eventually(() -> assertThat(profile().has("status", "accessProviders")).isFalse());
    }

    @Test
    void repairsCopiesAndDeletesProfiles() {
        fra.join(federation);
        lon.join(federation);
        edit(
                LON,
                root ->
                        root.withObject("/metadata/annotations")
                                .put("portolan.dev/cluster-profiles", "argocd"));
        eventually(() -> {
            assertThat(profile().at("status", "conditions").findValuesAsText("status"))
                    .containsExactly("True", "True");
            assertThat(copy("fra").map(copy -> copy.at("status"))).contains(profile().at("status"));
        });
        assertThat(fra.find(ResourceType.CLUSTER_PROFILES, "argocd", "fra")).isEmpty();

        edit(PROFILE, root -> root.withObject("/spec").put("displayName", "edited"));
        eventually(() -> assertThat(profile().text("spec", "displayName")).isEqualTo("fra"));

        federation.write(new Write.Delete(FRA, Optional.empty()));
        eventually(() -> {
            assertThat(federation.get(PROFILE, ReadConsistency.LOCAL)).isEmpty();
            assertThat(copy("fra")).isEmpty();
            assertThat(copy("lon")).isPresent();
        });
    }

    @Test
    void leavesAForeignPropertyAloneUntilItIsDeleted() {
        fra.put(
                ResourceType.CLUSTER_PROPERTIES,
                Document.parse(
                        """
                        {"apiVersion": "about.k8s.io/v1beta1", "kind": "ClusterProperty",
                         "metadata": {"name": "%s", "uid": "p1"}, "spec": {"value": "frankfurt"}}
                        """
                                .formatted(CLUSTER_ID)));
        fra.join(federation);
        eventually(() -> assertThat(property("clusterset.k8s.io")).contains("portolan"));
        assertThat(property(CLUSTER_ID)).contains("frankfurt");

        fra.store()
                .write(
                        new Write.Delete(
                                ResourceKey.of(ResourceType.CLUSTER_PROPERTIES, CLUSTER_ID),
                                Optional.empty()));
        eventually(() -> assertThat(property(CLUSTER_ID)).contains("fra"));
        assertThat(events)
                .containsOnlyOnce("fra ClusterPropertyConflict")
                .doesNotContain("fra NotApplied");
    }

    private Optional<String> property(String name) {
        return fra.find(ResourceType.CLUSTER_PROPERTIES, "", name)
                .map(found -> found.text("spec", "value"));
    }

    private Optional<Document> copy(String name) {
        return lon.find(ResourceType.CLUSTER_PROFILES, "argocd", name);
    }

    private Document profile() {
        return federation
                .get(PROFILE, ReadConsistency.LOCAL)
                .map(StoredObject::content)
                .orElse(Document.empty());
    }

    private void edit(ResourceKey key, Consumer<ObjectNode> change) {
        Document current = federation.get(key, ReadConsistency.LOCAL).orElseThrow().content();
        federation.write(new Write.Update(key, current.edit(change), Optional.empty()));
    }

    private static void eventually(ThrowingRunnable assertions) {
        await().atMost(Duration.ofSeconds(30)).untilAsserted(assertions);
    }
}
