package dev.portolan.api.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.api.StoreProbe;
import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.security.Identity;
import dev.portolan.model.access.Attempt;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.model.workload.WorkloadRef;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

/**
 * Tests RBAC decisions against hand-written roles and bindings.
 */
final class PermissionsTest {
    private static final Namespace TEAM = new Namespace("team");
    private static final Identity ALICE = new Identity("alice", List.of("dev"));

    private static final Map<ResourceType, List<Document>> OBJECTS =
            Map.of(
                    ResourceType.CLUSTER_ROLES,
                    List.of(
                            role(
                                    "ClusterRole",
                                    "parts",
                                    """
                                    "rules": [{"verbs": ["get"], "apiGroups": ["apps"], "resources": ["*/scale"]},
                                              {"verbs": ["get"], "nonResourceURLs": ["/metrics", "/logs/*"]}]\
                                    """),
                            role(
                                    "ClusterRole",
                                    "gathered",
                                    """
                                    "aggregationRule": {"clusterRoleSelectors": [{"matchLabels": {"for": "gathered"}}]}\
                                    """),
                            Document.parse(
                                    """
                                    {"kind": "ClusterRole", "metadata": {"name": "piece", "labels": {"for": "gathered"}},
                                     "rules": [{"verbs": ["list"], "apiGroups": [""], "resources": ["pods"]}]}
                                    """)),
                    ResourceType.ROLES,
                    List.of(
                            role(
                                    "Role",
                                    "one",
                                    """
                                    "rules": [{"verbs": ["get"], "apiGroups": [""], "resources": ["secrets"], "resourceNames": ["own"]}]\
                                    """)),
                    ResourceType.CLUSTER_ROLE_BINDINGS,
                    List.of(
                            binding("all", "Group", "dev", "ClusterRole", "parts"),
                            binding("some", "User", "alice", "ClusterRole", "gathered"),
                            binding("broken-subject", "User", "bob", "Role", "one")
                                    .edit(root -> root.withArray("subjects").insertObject(0)),
                            binding("foreign", "User", "bob", "Role", "one"),
                            binding("dangling", "User", "alice", "ClusterRole", "missing"),
                            Document.parse(
                                    """
                                    {"kind": "ClusterRoleBinding", "metadata": {"name": "broken"}, "roleRef": 3}
                                    """)),
                    ResourceType.ROLE_BINDINGS,
                    List.of(binding("own", "User", "alice", "Role", "one")));

    private final StoreProbe store = new StoreProbe();
    private final Permissions permissions = Permissions.in(store);

    @BeforeEach
    void storeTheObjects() {
        OBJECTS.forEach((type, objects) -> {
            Namespace namespace = type.plural().startsWith("cluster") ? Namespace.NONE : TEAM;
            for (Document object : objects) {
                store.write(
                        Write.create(
                                new ResourceKey(type, namespace, object.name()),
                                object.edit(root ->
                                        root.withObject("/metadata")
                                                .put("namespace", namespace.name()))));
            }
        });
    }

    private static Document role(String kind, String name, String rest) {
        return Document.parse(
                "{\"kind\": \"%s\", \"metadata\": {\"name\": \"%s\"}, %s}"
                        .formatted(kind, name, rest));
    }

    private static Document binding(
            String name, String kind, String subject, String roleKind, String role) {
        return Document.parse(
                """
                {"kind": "Binding", "metadata": {"name": "%s"}, "subjects": [{"kind": "%s", "name": "%s"}],
                 "roleRef": {"kind": "%s", "name": "%s"}}
                """
                        .formatted(name, kind, subject, roleKind, role));
    }

    @ParameterizedTest(name = "{0} {1}/{2} {3}: {4}")
    @CsvSource({
        "get,  apps, deployments/scale, '',    true",
        "get,  apps, deployments,       '',    false",
        "list, '',   pods,              '',    true",
        "get,  '',   pods,              '',    false",
        "get,  '',   secrets,           own,   true",
        "get,  '',   secrets,           other, false",
        "list, '',   secrets,           '',    false",
    })
    void allowsWhatARuleSays(
            String verb, String group, String resource, String name, boolean allowed) {
        Attempt attempt = new Attempt.OnResource(verb, group, resource, TEAM, name);
        assertThat(permissions.find(ALICE, attempt).isPresent()).isEqualTo(allowed);
        assertThat(permissions.find(new Identity("bob", List.of()), attempt)).isEmpty();
        assertThat(permissions.find(Identity.administrator("root"), attempt)).isPresent();
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({"/metrics, true", "/metrics/more, false", "/logs/today, true", "/other, false"})
    void allowsPaths(String path, boolean allowed) {
        assertThat(permissions.find(ALICE, new Attempt.OnPath("get", path)).isPresent())
                .isEqualTo(allowed);
    }

    @Test
    void saysWhatGivesARight() {
        Attempt attempt = Attempt.OnResource.of("get", ResourceType.SECRETS, TEAM).named("own");
        assertThat(permissions.find(ALICE, attempt))
                .map(RuleResolver.Grant::by)
                .contains("Binding \"own\" in \"team\" of Role \"one\" to User \"alice\"");
    }

    @Test
    void aBindingStillCountsHereWhenAPolicyCopiesIt() {
        store.write(
                Write.create(
                        Placement.key(new WorkloadRef("", "Binding", Namespace.NONE, "all")),
                        Document.empty()));
        assertThat(permissions.find(ALICE, new Attempt.OnPath("get", "/metrics"))).isPresent();
    }

    @Test
    void refusesInKubernetesWords() {
        assertThatThrownBy(() ->
                        permissions.require(
                                ALICE,
                                new Attempt.OnResource(
                                        "delete", "apps", "deployments", TEAM, "web")))
                .isInstanceOfSatisfying(
                        ApiException.class,
                        e -> {
                            assertThat(e.failure().code()).isEqualTo(403);
                            assertThat(e.failure().message())
                                    .isEqualTo(
                                            "deployments.apps \"web\" is forbidden: User \"alice\""
                                                    + " cannot delete resource \"deployments\" in"
                                                    + " API group \"apps\" in the namespace"
                                                    + " \"team\"");
                        });
    }
}
