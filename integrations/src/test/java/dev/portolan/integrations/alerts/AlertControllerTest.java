package dev.portolan.integrations.alerts;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.NonResourceRoute;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.model.cluster.AlertPolicy;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Tests alerts from the webhook to the status of four members, in virtual time. */
class AlertControllerTest {
    private static final List<String> MEMBERS = List.of("a", "b", "c", "d");

    @AutoClose private final InMemoryStore store = new InMemoryStore();
    private final List<String> reasons = new ArrayList<>();
    private final EventSink events = (_, _, reason, _) -> reasons.add(reason);
    private final NonResourceRoute webhook = AlertWebhook.of(store, events, this::now);
    private UserIdentity sender = UserIdentity.administrator("root");
    private Instant start = Instant.EPOCH;
    private VirtualTimeDriver driver;

    @BeforeEach
    void startLeader() {
        MEMBERS.forEach(name -> put(ResourceType.MEMBER_CLUSTERS, aCluster(name).document()));
        policy(
                "errors",
                "'actions': {'taint': 'NoSchedule', 'divertTraffic': true, 'scorePenalty': 30}");
        electLeaderAfter(Duration.ZERO);
    }

    @Test
    void anAlertActsUntilItsLastGroupIsResolved() {
        send("one", alert("firing", "errors", "a"), alert("firing", "other", "b"));
        send("two", alert("firing", "errors", "a"));
        assertThat(member("a").taints())
                .map(Taint::display)
                .containsExactly("portolan.dev/alert=errors:NoSchedule");

        send("one", alert("resolved", "errors", "a"));
        assertThat(diverted()).containsExactly("a");
        send("two", alert("resolved", "errors", "a"));
        assertThat(diverted()).isEmpty();
        assertThat(reasons).containsExactly("AlertEnforced", "AlertEnded");
    }

    @Test
    void neitherAnotherAlertmanagerNorATruncatedListEndsAnAlert() {
        send("same", alert("firing", "errors", "a"));
        send("same", alert("resolved", "errors", "b"));
        post(
                "{'version': '4', 'groupKey': 'same', 'status': 'firing', 'truncatedAlerts': 1, 'alerts': [%s]}"
                        .formatted(alert("resolved", "errors", "a")));

        assertThat(diverted()).containsExactly("a");
    }

    @Test
    void theModeAndADeletionApplyAtOnce() {
        send("g", alert("firing", "errors", "a"));
        ResourceKey key = ResourceKey.of(ResourceType.ALERT_POLICIES, "errors");

        put(key.type(), read(key).edit(root -> root.withObject("/spec").put("mode", "Report")));
        assertThat(diverted()).isEmpty();
        assertThat(member("a").taints()).isEmpty();
        assertThat(member("a").scorePenalty()).isZero();

        store.write(new Write.Delete(key, Optional.empty()));
        assertThat(member("a").status().alerts()).isEmpty();
        assertThat(reasons).containsExactly("AlertEnforced", "AlertReported", "AlertEnded");
    }

    @Test
    void anAlertExpiresUnlessItIsRepeatedButOutlastsAnOutageOfTheControlCluster() {
        send("g", alert("firing", "errors", "a"), alert("firing", "errors", "b"));
        driver.advance(Duration.ofMinutes(9));
        send("g", alert("firing", "errors", "a"));
        driver.advance(Duration.ofMinutes(2));
        assertThat(diverted()).containsExactly("a");
        assertThat(reasons).contains("AlertExpired");

        electLeaderAfter(Duration.ofHours(1));
        driver.advance(Duration.ofMinutes(1));
        assertThat(diverted()).containsExactly("a");
        driver.advance(Duration.ofMinutes(1));
        assertThat(diverted()).isEmpty();
    }

    @Test
    void aStormTakesOutHalfAndWritesLittle() {
        send("first", alert("firing", "errors", "d"));
        long before = store.revision().value();

        IntStream.range(0, 10_000)
                .forEach(i ->
                        post(notification("g" + i, alert("firing", "errors", MEMBERS.get(i % 4)))));
        assertThat(diverted()).containsExactly("a", "d");
        assertThat(member("b").scorePenalty()).isEqualTo(30);
        assertThat(store.revision().value() - before).isLessThan(50);

        IntStream.range(0, 100)
                .forEach(i ->
                        post(
                                notification(
                                        "g" + i, alert("resolved", "errors", MEMBERS.get(i % 4)))));
        assertThat(diverted()).as("while further groups fire").containsExactly("a", "d");
    }

    @Test
    void aQuarantineComesFirstAndUnusableMembersLowerTheLimit() {
        policy("falco", "'actions': {'taint': 'NoExecute', 'divertTraffic': true}");
        send("g", alert("firing", "errors", "a"), alert("firing", "errors", "b"));

        send("f", alert("firing", "falco", "c"));
        assertThat(diverted()).containsExactly("a", "c");
        put(ResourceType.MEMBER_CLUSTERS, aCluster("d").notReadySince(now()).document());
        assertThat(diverted()).containsExactly("c");
        List.of("a", "b")
                .forEach(name ->
                        put(
                                ResourceType.MEMBER_CLUSTERS,
                                aCluster(name).notReadySince(now()).document()));
        assertThat(diverted()).as("after the loss of all others").containsExactly("c");
    }

    @Test
    void aSenderChangesOnlyTheAlertsOfItsMembers() {
        send("g", alert("firing", "errors", "b"));
        sender = new UserIdentity("in-a", List.of());
        assertThatThrownBy(() -> send("g")).hasMessageContaining("/portolan/v1/alerts");
        put(
                ResourceType.CLUSTER_ROLES,
                json(
                        "{'metadata': {'name': 'a'}, 'rules': [{'nonResourceURLs':"
                            + " ['/portolan/v1/alerts'], 'verbs': ['post']}, {'apiGroups':"
                            + " ['portolan.dev'], 'resources': ['memberclusters'], 'resourceNames':"
                            + " ['a'], 'verbs': ['alert']}]}"));
        put(
                ResourceType.CLUSTER_ROLE_BINDINGS,
                json(
                        "{'metadata': {'name': 'a'}, 'roleRef': {'kind': 'ClusterRole', 'name':"
                                + " 'a'}, 'subjects': [{'kind': 'User', 'name': 'in-a'}]}"));

        assertThatThrownBy(() -> send("g", alert("resolved", "errors", "b")))
                .hasMessageContaining("cannot alert");
        assertThatThrownBy(() ->
                        send("g", alert("firing", "errors", "a"), alert("firing", "errors", "c")))
                .hasMessageContaining("cannot alert");
        assertThat(diverted()).containsExactly("b");
        send("g", alert("firing", "errors", "a"));
        assertThat(diverted()).containsExactly("a", "b");
    }

    @Test
    void aShorterLifetimeEndsNoAlertThatIsRepeated() {
        policy("slow", "'actions': {'divertTraffic': true}, 'expireAfter': '24h'");
        send("g", alert("firing", "slow", "a"));
        driver.advance(Duration.ofHours(1));
        send("g", alert("firing", "slow", "a"));

        put(
                ResourceType.ALERT_POLICIES,
                read(ResourceKey.of(ResourceType.ALERT_POLICIES, "slow"))
                        .edit(root -> root.withObject("/spec").remove("expireAfter")));

        assertThat(diverted()).containsExactly("a");
    }

    @Test
    void anUnknownMemberIsReportedAndStopsNoOtherAlert() {
        send("g", alert("firing", "errors", "No Such/Member"), alert("firing", "errors", "a"));

        assertThat(reasons).containsExactly("UnknownMember", "AlertEnforced");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{",
                "{}",
                "{'version': '3', 'groupKey': 'g', 'status': 'firing'}"
            })
    void aMalformedBodyIsRefused(String body) {
        assertThatThrownBy(() -> post(body))
                .isInstanceOf(ApiException.class)
                .hasMessageContaining("no notification");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "null",
                "{}",
                "{'status': 'pending'}",
                "{'status': 'firing', 'labels': {'a': []}}",
                "{'status': 'firing', 'labels': {'a': null}}"
            })
    void aMalformedAlertRefusesItsWholeNotification(String malformed) {
        aMalformedBodyIsRefused(notification("g", alert("firing", "errors", "a"), malformed));

        assertThat(diverted()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'selector': {'matchExpressions': [{'key': 'a', 'operator': 'DoesNotExist'}]} | must require a label
                    'actions': {}                                                                | actions needs
                    'actions': {'taint': 'NoExecute', 'holdRollouts': true}                      | use NoSchedule
                    'expireAfter': '1m'                                                          | between 2m and 30d
                    """)
    void aPolicyThatCannotWorkIsRefused(String field, String message) {
        Document policy =
                read(ResourceKey.of(ResourceType.ALERT_POLICIES, "errors"))
                        .edit(root ->
                                root.withObject("/spec")
                                        .setAll(json("{" + field + "}").mutableCopy()));

        assertThatThrownBy(() -> AlertPolicy.read(policy)).hasMessageContaining(message);
    }

    private Instant now() {
        return driver == null ? start : start.plus(driver.elapsed());
    }

    private void electLeaderAfter(Duration outage) {
        start = now().plus(outage);
        driver = null;
        driver =
                new VirtualTimeDriver(
                        store,
                        new Term(1),
                        events,
                        List.of(AlertController.of(store, events, this::now, 50)));
    }

    private void policy(String name, String fields) {
        put(
                ResourceType.ALERT_POLICIES,
                json(
                        "{'metadata': {'name': '%1$s'}, 'spec': {'selector': {'matchLabels': {'alertname': '%1$s'}}, %2$s}}"
                                .formatted(name, fields)));
    }

    private void send(String group, String... alerts) {
        post(notification(group, alerts));
        driver.advance(Duration.ofSeconds(1));
    }

    private void post(String body) {
        var _ =
                webhook.handler()
                        .handle(
                                new ApiRequest(
                                        "POST",
                                        webhook.prefix(),
                                        Map.of(),
                                        "",
                                        "",
                                        "",
                                        body.replace('\'', '"').getBytes(UTF_8),
                                        sender));
    }

    private List<String> diverted() {
        return MEMBERS.stream().filter(name -> member(name).divertsTraffic()).toList();
    }

    private MemberCluster member(String name) {
        driver.advance(Duration.ofSeconds(1));
        return MemberCluster.read(read(MemberCluster.key(new ClusterName(name))));
    }

    private Document read(ResourceKey key) {
        return store.get(key, ReadConsistency.LOCAL).orElseThrow().content();
    }

    private void put(ResourceType type, Document object) {
        ResourceKey key = ResourceKey.of(type, object.name());
        store.write(Write.createOrUpdate(key, object, store.get(key, ReadConsistency.LOCAL)));
    }

    private static String notification(String group, String... alerts) {
        return "{'version': '4', 'groupKey': '%s', 'status': 'firing', 'alerts': %s}"
                .formatted(group, List.of(alerts));
    }

    private static String alert(String status, String name, String member) {
        return "{'status': '%s', 'labels': {'alertname': '%s', 'member': '%s'}}"
                .formatted(status, name, member);
    }

    private static Document json(String text) {
        return Document.parse(text.replace('\'', '"'));
    }
}
