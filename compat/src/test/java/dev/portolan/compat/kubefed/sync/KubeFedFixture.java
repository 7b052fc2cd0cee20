package dev.portolan.compat.kubefed.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.kube.InProcessApiClient;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;

/** An API without members, with running controllers and a federated namespace {@code default}. */
abstract class KubeFedFixture {
    static final String TYPES = "/apis/types.kubefed.io/v1beta1/";
    static final String FEDERATED = TYPES + "namespaces/default/";
    static final String CORE = "/apis/core.kubefed.io/v1beta1/namespaces/kube-federation-system/";
    static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/";
    static final String PORTOLAN = "/apis/portolan.dev/v1alpha1/";
    static final String CONFIG_MAP = "/api/v1/namespaces/default/configmaps/a";
    static final String DEPLOYMENT = "/apis/apps/v1/namespaces/default/deployments/a";
    static final String POLICIES = PORTOLAN + "namespaces/default/placementpolicies/";
    static final String DATA = "'template': {'data': {'k': 'v'}}";
    static final String PODS =
            "'template': {'spec': {'selector': {'matchLabels': {'a': 'b'}}, 'template':"
                    + " {'metadata': {'labels': {'a': 'b'}}, 'spec': {'containers': [{'name': 'c',"
                    + " 'image': 'i'}]}}}}";

    private static final Leadership LEADERSHIP = Leadership.always(new Term(1));
    private static final EventSink NO_EVENTS = (_, _, _, _) -> {};

    final InProcessApiClient api =
            new InProcessApiClient(true, KubeFedAdmission::new).withDefaultRoles();
    private final ControllerRuntime controllers = api.startControllers(LEADERSHIP, NO_EVENTS);
    private final ControllerRuntime kubeFed =
            ControllerRuntime.start(
                    new ControllerRuntime.Ports(api.store(), LEADERSHIP, NO_EVENTS),
                    List.of(
                            KubeFedController.of(
                                    api.store(),
                                    api.router(),
                                    new KindCatalog(KindRegistry.federation(), api.store())
                                            ::current,
                                    NO_EVENTS,
                                    InstantSource.system())));

    @BeforeEach
    void federateNamespace() {
        api.expect(
                201,
                "root",
                "POST",
                FEDERATED + "federatednamespaces",
                federated("default", "'template': {}"));
    }

    @AfterEach
    void stop() throws InterruptedException {
        kubeFed.close();
        controllers.close();
    }

    String refusedField(String spec) {
        return api.expect(
                        422,
                        "root",
                        "POST",
                        FEDERATED + "federateddeployments",
                        federated("a", spec))
                .json()
                .node()
                .at("/details/causes/0/field")
                .asText();
    }

    void grant(String user, String rule) {
        api.expect(
                201,
                "root",
                "POST",
                RBAC + "clusterroles",
                "{'metadata': {'name': '" + user + "'}, 'rules': [" + rule + "]}");
        api.expect(201, "root", "POST", RBAC + "clusterrolebindings", binding(user, user));
    }

    void awaitField(String path, String pointer, String json) {
        await().pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(api.get(path).json().node().at(pointer).toString())
                                .as(api.get(path).json().toJson())
                                .isEqualTo(json.replace('\'', '"')));
    }

    void awaitCode(String path, int code) {
        await(path)
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(30))
                .until(() -> api.get(path).code() == code);
    }

    static String binding(String user, String role) {
        return "{'metadata': {'name': '%s'}, 'subjects': [{'kind': 'User', 'name': '%1$s'}], 'roleRef': {'apiGroup': 'rbac.authorization.k8s.io', 'kind': 'ClusterRole', 'name': '%s'}}"
                .formatted(user, role);
    }

    static String cluster(String name) {
        return "{'metadata': {'name': '"
                + name
                + "'}, 'spec': {'apiEndpoint': 'https://10.0.0.1', 'secretRef': {'name':"
                + " 'token'}}}";
    }

    static String federated(String name, String spec) {
        return "{'metadata': {'name': '"
                + name
                + "'}, 'spec': {'placement': {'clusterSelector': {}}, "
                + spec
                + "}}";
    }

    static String override(String operation) {
        return ", 'overrides': [{'clusterName': 'b', 'clusterOverrides': [" + operation + "]}]";
    }
}
