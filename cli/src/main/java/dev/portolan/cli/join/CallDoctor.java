package dev.portolan.cli.join;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.model.cluster.GatewayStatus;
import dev.portolan.model.cluster.ManagedGateway;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.imports.CallTarget;
import dev.portolan.propagation.imports.MemberRoute;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Follows one call from a pod to an exported service for {@code portolan doctor}. It ends at the
 * first hop that fails, and changes nothing in any cluster. For one use.
 */
public final class CallDoctor {
    /** A gateway accepts every connection, and closes it after four attempts of three seconds. */
    private static final Duration GATEWAY_HOLD = Duration.ofSeconds(15);

    private static final Duration DIRECT_HOLD = Duration.ofSeconds(2);

    private final ControlClient control;
    private final MemberCluster member;
    private final ResourceKey podKey;
    private final CallTarget target;
    private final Consumer<String> progress;
    private final List<DoctorFinding> findings = new ArrayList<>();

    /**
     * @param progress receives a line before a long wait
     */
    public CallDoctor(
            ControlClient control,
            MemberCluster member,
            ResourceKey podKey,
            CallTarget target,
            Consumer<String> progress) {
        this.progress = progress;
        this.control = control;
        this.member = member;
        this.podKey = podKey;
        this.target = target;
    }

    /**
     * Returns a finding for each hop.
     *
     * @param admin a client with the user's credentials; if empty, the member's stored ones are
     *     used
     */
    public List<DoctorFinding> follow(Optional<ClusterClient> admin) throws InterruptedException {
        ControlClient.Answer answer =
                control.send(
                        "GET",
                        "/portolan/v1/routes?from=" + member.name() + "&to=" + target,
                        "",
                        "");
        if (answer.status() == 404) {
            return List.of(
                    DoctorFinding.failed(
                            "export",
                            answer.message(),
                            "check the name and the port, and the conditions of the"
                                    + " ServiceExport"));
        }
        CallTarget.Routes routes =
                ControlClient.require(answer, "read the routes")
                        .body()
                        .read(CallTarget.Routes.class);
        findings.add(
                DoctorFinding.ok(
                        "export",
                        "port "
                                + routes.port()
                                + " is exported by "
                                + MessageText.list(
                                        routes.routes().stream()
                                                .map(MemberRoute::member)
                                                .toList())));
        try (ClusterClient stored =
                admin.isPresent() ? null : new MemberRegistry(control).open(member).orElse(null)) {
            ClusterClient cluster = admin.orElse(stored);
            if (cluster == null) {
                findings.add(
                        DoctorFinding.skipped(
                                "pod",
                                "the hops inside " + member.name() + " need direct access to it",
                                "add --member-kubeconfig FILE"));
                var _ = checkRoutes(routes);
            } else {
                follow(cluster, routes);
            }
        } catch (MemberException e) {
            findings.add(
                    DoctorFinding.skipped(
                            "pod",
                            String.valueOf(e.getMessage()),
                            "add --member-kubeconfig FILE where that API server is reachable"));
            var _ = checkRoutes(routes);
        }
        return List.copyOf(findings);
    }

    private void follow(ClusterClient cluster, CallTarget.Routes routes)
            throws InterruptedException {
        Document pod = cluster.get(podKey).orElse(Document.empty());
        if (!pod.text("status", "phase").equals("Running")) {
            findings.add(
                    DoctorFinding.failed(
                            "pod",
                            "the pod "
                                    + podKey.namespace()
                                    + "/"
                                    + podKey.name()
                                    + " does not run in "
                                    + member.name(),
                            "name a running pod with --from NAMESPACE/POD"));
            return;
        }
        if (!passes(checkImport(cluster))
                || (member.spec().managedGateway().isPresent() && !passes(checkGateway(cluster)))
                || !checkRoutes(routes)) {
            return;
        }
        Duration hold = member.gatewayStatus().isPresent() ? GATEWAY_HOLD : DIRECT_HOLD;
        progress.accept(
                "connecting from the pod to %s:%d, and holding the connection for %d s"
                        .formatted(target.host(), routes.port(), hold.toSeconds()));
        try {
            PodProbe probe = PodProbe.run(cluster, pod, target.host(), routes.port(), hold);
            if (passes(checkDns(probe))) {
                findings.add(checkConnection(probe, cluster));
            }
        } catch (IOException e) {
            findings.add(
                    notProbed(
                            "DNS, connection",
                            "cannot run a shell in the pod:  " + e.getMessage()));
        }
    }

    private boolean passes(DoctorFinding finding) {
        findings.add(finding);
        return finding.result() != DoctorFinding.Result.FAILED;
    }

    /** Leaves the reasons that concern single exporters to {@link #checkRoutes}. */
    private DoctorFinding checkImport(ClusterClient cluster) {
        Optional<Document> imported =
                cluster.get(target.service().key(ResourceType.SERVICE_IMPORTS));
        if (imported.isEmpty()) {
            return DoctorFinding.failed(
                    "import",
                    member.name() + " has no ServiceImport " + target.service(),
                    "create the namespace there; if it exists, read the events of the"
                            + " MemberCluster");
        }
        return ObjectFields.condition(imported.get(), "Ready")
                .filter(ready ->
                        !Set.of("Ready", "NoRoute", "NotAllowed")
                                .contains(ready.path("reason").asText()))
                .map(ready ->
                        DoctorFinding.failed(
                                "import",
                                ready.path("message").asText(),
                                "see "
                                        + ready.path("reason").asText()
                                        + " in docs/guides/services.md"))
                .orElse(DoctorFinding.ok("import", member.name() + " has the ServiceImport"));
    }

    private DoctorFinding checkGateway(ClusterClient cluster) {
        String fix = "run `portolan doctor " + member.name() + "`";
        boolean isAvailable =
                cluster.get(MemberManifests.GATEWAY)
                        .filter(gateway -> gateway.at("status", "availableReplicas").asInt() > 0)
                        .isPresent();
        return MemberDoctor.gatewayProblem(cluster)
                .map(problem ->
                        new DoctorFinding(
                                "gateway",
                                isAvailable
                                        ? DoctorFinding.Result.WARNING
                                        : DoctorFinding.Result.FAILED,
                                problem,
                                fix))
                .or(() ->
                        member.gatewayStatus()
                                .map(GatewayStatus::error)
                                .filter(error -> !error.isEmpty())
                                .map(error -> DoctorFinding.warning("gateway", error, fix)))
                .orElse(DoctorFinding.ok("gateway", "the gateway of " + member.name() + " runs"));
    }

    /** Returns true if a route works. The others are then only warnings. */
    private boolean checkRoutes(CallTarget.Routes routes) {
        List<DoctorFinding> all = routes.routes().stream().map(this::checkRoute).toList();
        boolean works =
                all.stream().anyMatch(route -> route.result() != DoctorFinding.Result.FAILED);
        all.forEach(route ->
                findings.add(
                        works && route.result() == DoctorFinding.Result.FAILED
                                ? DoctorFinding.warning(route.check(), route.message(), route.fix())
                                : route));
        return works;
    }

    private DoctorFinding checkRoute(MemberRoute route) {
        String hop = "route to " + route.member();
        if (!route.namespaces().isEmpty()
                && !route.namespaces().contains(podKey.namespace().name())) {
            return DoctorFinding.failed(
                    hop,
                    "the export does not admit the namespace " + podKey.namespace(),
                    "add it to portolan.dev/allowed-namespaces of the ServiceExport");
        }
        String path = "ready endpoints: " + route.readyEndpoints() + ", " + describe(route.via());
        String examine = "run `portolan doctor " + route.member() + "`";
        return switch (route.state()) {
            case Healthy -> DoctorFinding.ok(hop, path);
            case Drained ->
                    DoctorFinding.ok(
                            hop, path + "; drained, so used only if no other member serves");
            case NotServing ->
                    DoctorFinding.warning(
                            hop,
                            "that member is not Ready, so it is used only if no other serves",
                            examine);
            case Unreachable ->
                    route.via() == MemberRoute.Via.ManagedGateway
                            ? DoctorFinding.failed(
                                    hop,
                                    "the gateway of "
                                            + member.name()
                                            + " does not reach the gateway of "
                                            + route.member(),
                                    "allow TCP between them, and " + examine)
                            : DoctorFinding.warning(
                                    hop,
                                    "that member does not answer the agent's probes, so it is used"
                                            + " only if no other serves",
                                    examine);
            case NoEndpoints ->
                    DoctorFinding.failed(
                            hop,
                            "the Service has no ready endpoint there",
                            "check its selector, and its pods' readiness");
            case NoRoute ->
                    DoctorFinding.failed(
                            hop,
                            "no pod network, gateway or load balancer leads there, or the Service"
                                    + " has internalTrafficPolicy: Local",
                            "both members need --gateway managed, and one behind NAT also"
                                    + " --gateway-address; "
                                    + examine);
            case NotAllowed ->
                    DoctorFinding.failed(
                            hop,
                            "the export does not admit the member " + member.name(),
                            "add it to portolan.dev/allowed-members of the ServiceExport");
        };
    }

    private static String describe(MemberRoute.Via via) {
        return switch (via) {
            case OwnMember -> "in the caller's own member";
            case PodNetwork -> "over the pod network";
            case ManagedGateway -> "through both gateways";
            case LoadBalancer -> "through a load balancer or your own gateway";
            case None -> "without a route";
        };
    }

    private DoctorFinding checkDns(PodProbe probe) {
        return probe.resolved()
                .map(resolved ->
                        resolved
                                ? DoctorFinding.ok("DNS", target.host() + " resolves in the pod")
                                : DoctorFinding.failed(
                                        "DNS",
                                        target.host() + " does not resolve in the pod",
                                        "run `portolan doctor "
                                                + member.name()
                                                + "`; if DNS passes there, check the pod's"
                                                + " dnsPolicy and its NetworkPolicies"))
                .orElse(notProbed("DNS", "the pod has neither getent nor nslookup"));
    }

    private DoctorFinding checkConnection(PodProbe probe, ClusterClient cluster) {
        if (probe.connected().isEmpty()) {
            return notProbed("connection", "the pod has neither bash nor BusyBox");
        }
        if (probe.wasClosedLate()) {
            return DoctorFinding.warning(
                    "connection",
                    "the gateway accepts a connection, but closes it later without an answer",
                    "unless the service ends idle connections that soon, let the NetworkPolicies of"
                            + " its pods admit the gateway");
        }
        if (probe.connected().get() && !probe.wasClosed()) {
            return DoctorFinding.ok("connection", "a TCP connection from the pod is accepted");
        }
        List<Namespace> restricted =
                Stream.of(podKey.namespace(), target.service().namespace())
                        .distinct()
                        .filter(namespace ->
                                !cluster.connection()
                                        .list(ResourceType.NETWORK_POLICIES, namespace, Map.of())
                                        .isEmpty())
                        .toList();
        return DoctorFinding.failed(
                "connection",
                probe.wasClosed()
                        ? "the first hop accepts a connection, but closes it without an answer"
                        : "a connection from the pod is refused or times out",
                "check that the service's pods listen on its targetPort, and that no firewall "
                        + (restricted.isEmpty()
                                ? ""
                                : "or NetworkPolicy in " + MessageText.list(restricted) + " ")
                        + "blocks it");
    }

    private static DoctorFinding notProbed(String hop, String reason) {
        return DoctorFinding.skipped(
                hop, reason, "start a BusyBox pod in the same namespace, and name it with --from");
    }
}
