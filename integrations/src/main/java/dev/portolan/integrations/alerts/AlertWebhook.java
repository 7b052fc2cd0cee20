package dev.portolan.integrations.alerts;

import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.flow.RequestCost;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.NonResourceRoute;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.cluster.AlertPolicy;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * {@code POST /portolan/v1/alerts}: the receiver of Alertmanager's webhook, on every node. It
 * answers once the notification is durable. The caller needs {@code post} on that path, and the
 * verb {@code alert} on each member whose alerts change. Thread-safe.
 */
public final class AlertWebhook {
    private static final Logger LOG = LoggerFactory.getLogger(AlertWebhook.class);
    private static final String PATH = "/portolan/v1/alerts";
    private static final int MAX_ATTEMPTS = 5;

    private final ResourceStore store;
    private final RbacAuthorizer rbac;
    private final EventSink events;
    private final InstantSource clock;

    private AlertWebhook(ResourceStore store, EventSink events, InstantSource clock) {
        this.store = store;
        this.events = events;
        this.clock = clock;
        rbac = RbacAuthorizer.backedBy(store);
    }

    public static NonResourceRoute of(ResourceStore store, EventSink events, InstantSource clock) {
        return NonResourceRoute.of("POST", PATH, new AlertWebhook(store, events, clock)::receive);
    }

    private ApiResponse receive(ApiRequest request) {
        rbac.require(request.caller(), new AccessRequest.NonResource("post", PATH));
        AlertNotification notification;
        try {
            notification = Document.parse(request.body()).read(AlertNotification.class);
        } catch (DocumentException e) {
            throw ApiErrors.badRequest(
                    "the body is no notification of Alertmanager's webhook: " + e.getMessage());
        }
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            List<Write> writes =
                    store
                            .list(
                                    ResourceType.ALERT_POLICIES,
                                    Namespace.NONE,
                                    ReadConsistency.LINEARIZABLE)
                            .items()
                            .stream()
                            .flatMap(
                                    policy -> plan(policy, notification, request.caller()).stream())
                            .toList();
            if (writes.isEmpty() || store.write(writes) instanceof WriteOutcome.Written) {
                return ApiResponse.text(200, "ok");
            }
        }
        // Alertmanager retries only after a 5xx.
        throw new ApiException(
                503,
                "ServiceUnavailable",
                "other notifications keep changing the AlertPolicies; try again");
    }

    private Optional<Write> plan(
            StoredObject stored, AlertNotification notification, UserIdentity caller) {
        AlertPolicy policy = AlertPolicy.read(stored.content());
        String label = policy.spec().memberLabel();
        Set<ClusterName> members =
                notification.alerts().stream()
                        .map(alert -> alert.labels().getOrDefault(label, ""))
                        .distinct()
                        .flatMap(name -> ClusterName.tryParse(name).stream())
                        .filter(name -> store.getLocal(MemberCluster.key(name)).isPresent())
                        .collect(Collectors.toCollection(TreeSet::new));
        List<AlertPolicy.Firing> entries =
                FiringAlerts.after(
                        notification,
                        policy,
                        members,
                        clock.instant().truncatedTo(ChronoUnit.SECONDS));
        var changed =
                Sets.symmetricDifference(Set.copyOf(entries), Set.copyOf(policy.status().firing()));
        changed.forEach(entry ->
                rbac.require(
                        caller,
                        AccessRequest.Resource.of("alert", MemberCluster.key(entry.member()))));
        Map<String, String> unknown =
                Maps.filterKeys(
                        FiringAlerts.matchesByMember(notification, policy),
                        name -> ClusterName.tryParse(name).filter(members::contains).isEmpty());
        if (!unknown.isEmpty()) {
            LOG.warn(
                    "event=alert-ignored policy={} alerts={}",
                    policy.name(),
                    TextNode.valueOf(MessageText.abbreviate(MessageText.pairs(unknown))));
            // The text quotes nothing from the alert, so that a storm is one event with a count.
            events.record(
                    stored,
                    EventSink.Severity.Warning,
                    "UnknownMember",
                    "a matching alert was ignored, because its label "
                            + label
                            + " is missing or names no member; correct the label, or"
                            + " spec.memberLabel");
        }
        if (changed.isEmpty()) {
            return Optional.empty();
        }
        RequestCost.chargeWrite(stored.content()::weight);
        return Optional.of(FiringAlerts.write(stored, entries));
    }
}
