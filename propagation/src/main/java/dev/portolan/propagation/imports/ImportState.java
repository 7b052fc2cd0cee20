package dev.portolan.propagation.imports;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.service.MemberService;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * The state of one import in one member, from which its ServiceImport is built. Pure.
 *
 * @param existing the ServiceImport that the member has
 * @param derivedService the derived Service, once it has a cluster IP
 * @param unroutable the exporters that the member cannot or may not call
 * @param gatewayFull whether the managed gateway has no room for the service
 */
record ImportState(
        MergedExport service,
        Optional<Document> existing,
        Optional<Document> derivedService,
        ClusterName member,
        List<ClusterName> unroutable,
        boolean gatewayFull) {
    private static final String READY = "Ready";

    /**
     * Builds the ServiceImport. Returns empty while a new import waits for its cluster IP, so that
     * no client sees it without one.
     */
    Optional<ObjectNode> serviceImport(String apiVersion, Instant now) {
        if (awaitsAddress() && existing.isEmpty() && !gatewayFull) {
            return Optional.empty();
        }
        ObjectNode object =
                ImportNames.newObject(
                        apiVersion, "ServiceImport", service.service(), service.service().name());
        ImportSpec.fill(object, service, ips());
        object.withObject("/status")
                .put("endpointSliceObjects", "Present")
                .set("conditions", Json.array(conditions(now)));
        return Optional.of(object);
    }

    private boolean awaitsAddress() {
        return !service.headless() && derivedService.isEmpty();
    }

    private List<String> ips() {
        return service.headless() || derivedService.isEmpty()
                ? List.of()
                : DerivedService.importIps(derivedService.get(), families());
    }

    private List<String> families() {
        return service.resolution().traffic().ipFamilies();
    }

    /**
     * Returns the conditions. The initial transition time comes from the objects, not the clock.
     * Otherwise every plan would differ from the last until the write is observed, and a failing
     * write would never back off.
     */
    private List<Condition> conditions(Instant now) {
        List<Condition> before =
                existing.stream()
                        .flatMap(object -> object.items("status", "conditions").stream())
                        .filter(condition -> condition.path("type").asText().equals(READY))
                        .map(condition -> Json.read(condition, Condition.class))
                        .toList();
        Instant since =
                before.isEmpty()
                        ? derivedService.flatMap(Document::createdAt).orElse(service.since())
                        : now;
        return readyCondition(since.truncatedTo(ChronoUnit.SECONDS)).mergeInto(before);
    }

    private Condition readyCondition(Instant since) {
        if (gatewayFull) {
            return Condition.of(
                    READY,
                    false,
                    "GatewayFull",
                    "the routes of this service or namespace exceed the managed gateway's limits,"
                            + " so calls are refused; export fewer ports or headless pods",
                    since);
        }
        if (awaitsAddress()) {

            return Condition.of(
                    READY, false, "Pending", "the import's Service has no cluster IP yet", since);
        }
        if (!service.headless() && ips().isEmpty()) {
            String message =
                    "this cluster has no service network for " + MessageText.list(families());
            return Condition.of(READY, false, "IPFamilyNotSupported", message, since);
        }

        if (unroutable.isEmpty()) {
            return Condition.of(READY, true, READY, "the service is imported", since);
        }
        boolean usable = unroutable.size() < service.exporters().size();
        List<ClusterName> refusing =
                service.exporters().stream()
                        .filter(exporter -> !exporter.admits(member))
                        .map(MemberService.Spec::cluster)
                        .toList();
        if (refusing.containsAll(unroutable)) {
            return Condition.of(
                    READY,
                    usable,
                    usable ? READY : "NotAllowed",
                    "portolan.dev/allowed-members of the export in "
                            + MessageText.list(refusing)
                            + " does not name "
                            + member,
                    since);
        }
        String message =
                "there is no route to the endpoints in "
                        + MessageText.list(unroutable)
                        + ": give the members the same spec.podNetwork, or managed gateways with an"
                        + " address, or give the Service a load balancer whose name the control"
                        + " nodes can resolve";
        return Condition.of(READY, usable, usable ? READY : "NoRoute", message, since);
    }
}
