package dev.portolan.api.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import dev.portolan.api.InstrumentedStore;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.AccessRequest;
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
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;

/**
 * Tests RBAC decisions against hand-written roles and bindings. Some bindings are deliberately
 * malformed or name a role that they cannot refer to; they must grant nothing and leave the other
 * bindings working.
 */
final class RbacAuthorizerTest {
    private static final Namespace TEAM = new Namespace("team");
    private static final UserIdentity ALICE = new UserIdentity("alice", List.of("dev"));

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

    private final InstrumentedStore store = new InstrumentedStore();
    private final RbacAuthorizer rbacAuthorizer = RbacAuthorizer.backedBy(store);

    @BeforeEach
    void storeRbacObjects() {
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

    private static Document role(String kind, String name, String fields) {
        return Document.parse(
                "{\"kind\": \"%s\", \"metadata\": {\"name\": \"%s\"}, %s}"
                        .formatted(kind, name, fields));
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
    void allowsOnlyRequestsThatMatchBoundRule(
            String verb, String group, String resource, String name, boolean allowed) {
        AccessRequest accessRequest = new AccessRequest.Resource(verb, group, resource, TEAM, name);
        assertThat(rbacAuthorizer.findGrant(ALICE, accessRequest).isPresent()).isEqualTo(allowed);
        assertThat(rbacAuthorizer.findGrant(new UserIdentity("bob", List.of()), accessRequest))
                .isEmpty();
        assertThat(rbacAuthorizer.findGrant(UserIdentity.administrator("root"), accessRequest))
                .isPresent();
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({"/metrics, true", "/metrics/more, false", "/logs/today, true", "/other, false"})
    void matchesNonResourceUrls(String path, boolean allowed) {
        assertThat(
                        rbacAuthorizer
                                .findGrant(ALICE, new AccessRequest.NonResource("get", path))
                                .isPresent())
                .isEqualTo(allowed);
    }

    @Test
    void logsAnUnreadableBindingOnce() {
        store.write(
                Write.create(
                        ResourceKey.of(ResourceType.CLUSTER_ROLE_BINDINGS, "roleless"),
                        role("Binding", "roleless", "\"subjects\": []")));
        var logger = (Logger) LoggerFactory.getLogger(RbacAuthorizer.class);
        var log = new ListAppender<ILoggingEvent>();
        log.start();
        logger.addAppender(log);
        try {
            for (int i = 0; i < 3; i++) {
                assertThat(rbacAuthorizer.allows(ALICE, AccessRequest.Resource.EVERYTHING))
                        .isFalse();
            }
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list)
                .filteredOn(event -> event.getFormattedMessage().contains("roleless"))
                .hasSize(1);
    }

    @Test
    void grantNamesItsBinding() {
        AccessRequest accessRequest =
                AccessRequest.Resource.of("get", ResourceType.SECRETS, TEAM).withName("own");
        assertThat(rbacAuthorizer.findGrant(ALICE, accessRequest))
                .map(RuleResolver.Grant::source)
                .contains("Binding \"own\" in \"team\" of Role \"one\" to User \"alice\"");
    }

    /**
     * A binding with a Placement is copied to member clusters, but still grants access to the
     * control cluster.
     */
    @Test
    void propagatedBindingStillAppliesLocally() {
        store.write(
                Write.create(
                        Placement.key(new WorkloadRef("", "Binding", Namespace.NONE, "all")),
                        Document.empty()));
        assertThat(
                        rbacAuthorizer.findGrant(
                                ALICE, new AccessRequest.NonResource("get", "/metrics")))
                .isPresent();
    }

    @Test
    void denialMessageMatchesKubernetes() {
        assertThatThrownBy(() ->
                        rbacAuthorizer.require(
                                ALICE,
                                new AccessRequest.Resource(
                                        "delete", "apps", "deployments", TEAM, "web")))
                .isInstanceOfSatisfying(
                        ApiException.class,
                        e -> {
                            assertThat(e.status().code()).isEqualTo(403);
                            assertThat(e.status().message())
                                    .isEqualTo(
                                            "deployments.apps \"web\" is forbidden: User \"alice\""
                                                    + " cannot delete resource \"deployments\" in"
                                                    + " API group \"apps\" in the namespace"
                                                    + " \"team\"");
                        });
    }
}
