package dev.portolan.cli.join;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.agent.AgentObjects;
import dev.portolan.members.connect.MemberAccess;
import dev.portolan.members.connect.MemberToken;
import dev.portolan.members.connect.TokenRenewal;
import dev.portolan.members.health.ClusterIdentities;
import dev.portolan.members.pull.AgentIdentity;
import dev.portolan.members.pull.JoinToken;
import dev.portolan.model.cluster.ConnectionMode;
import dev.portolan.model.cluster.ManagedGateway;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One run of {@code portolan join}. Every step can be repeated, so a second run finishes an
 * interrupted one, repairs a member, or upgrades its agent.
 */
public final class MemberJoin {
    private static final Duration JOIN_TOKEN_VALIDITY = Duration.ofHours(1);

    private final MemberRegistry registry;
    private final ClusterClient cluster;

    private final Optional<AgentChart> release;
    private final JoinPlanner planner;
    private final MemberInstallation installation;
    private final Document member;
    private final boolean destroyCopies;
    private final boolean rotateVolumeKey;

    /**
     * Reads both clusters and plans the join, without changing anything.
     *
     * @throws ClientException if the join is not possible
     */
    public MemberJoin(
            MemberRegistry registry,
            UserKubeconfig control,
            ClusterClient cluster,
            JoinOptions options) {
        this.registry = registry;
        this.cluster = cluster;
        destroyCopies = options.destroyCopies;
        rotateVolumeKey = options.rotateVolumeKey;

        String clusterId =
                ClusterIdentities.readClusterId(cluster.connection())
                        .orElseThrow(() ->
                                new ClientException(
                                        cluster.server()
                                                + " has no namespace kube-system;"
                                                + " --member-kubeconfig must name a Kubernetes"
                                                + " cluster"));
        MemberVersion.requireSupported(
                cluster.server(),
                cluster.connection().api().get("version").body().text("gitVersion"));
        release = AgentChart.findIn(cluster);
        if (release.isPresent()
                && cluster.get(MemberManifests.GATEWAY).isEmpty()
                && cluster.get(MemberManifests.GATEWAY_DNS).isPresent()) {
            // The join would conclude that the release has no gateway, and remove the rest of it.
            throw new ClientException(
                    "the gateway of the Helm release lacks its Deployment; restore it with `helm"
                            + " upgrade`, and join again");
        }
        var observed =
                new JoinPlanner.ObservedState(
                        clusterId,
                        cluster.server(),
                        NodeTopology.of(cluster.list(ResourceType.NODES)),
                        MemberInstallation.findIn(cluster),
                        release,
                        registry.federationUid(),
                        registry.members());
        planner = new JoinPlanner(cluster.connection().member(), options, observed);
        if (rotateVolumeKey && !planner.replicatesVolumes()) {
            throw new ClientException(
                    "--rotate-volume-key needs a member with the volume agent; see --volumes");
        }
        if (options.gateway.isEmpty()
                && planner.managedGateway().isEmpty()
                && cluster.get(MemberManifests.GATEWAY).isPresent()) {
            throw new ClientException(
                    "this cluster has a managed gateway that its MemberCluster does not name; keep"
                        + " it with --gateway managed and your earlier gateway options, or remove"
                        + " it with --gateway none");
        }
        installation = planner.installation(control);
        member = planner.memberCluster();
        registry.validate(member);
    }

    /** Returns the objects for the member as YAML, with the change to CoreDNS as a comment. */
    public ManifestYaml memberYaml() {
        return new ManifestYaml(
                "Apply these objects to the member.\n"
                    + "The first time, then repeat this command: the block below needs the address"
                    + " of one of their Services.\n"
                        + CoreDnsForwarding.instructions(resolvers()),
                Stream.of(memberObjects(), gatewayObjects(), standbyDnsObjects())
                        .flatMap(List::stream)
                        .toList());
    }

    /** Returns the values for the agent's Helm chart as YAML. */
    public ManifestYaml valuesYaml() {
        return new ManifestYaml(
                "Values for the chart portolan-agent. They hold no credentials.",
                List.of(chart().values()));
    }

    private AgentChart chart() {
        return new AgentChart(
                installation,
                planner.replicatesVolumes(),
                planner.managedGateway().map(ManagedGateway::image));
    }

    /** Returns the MemberCluster as YAML, with the step that provides credentials as a comment. */
    public ManifestYaml controlYaml() {
        String credentials =
                installation.mode() == ConnectionMode.Pull
                        ? "portolan join-token "
                                + installation.member()
                                + " | kubectl --kubeconfig MEMBER_KUBECONFIG apply -f -"
                        : "portolan join "
                                + installation.member()
                                + " --member-kubeconfig MEMBER_KUBECONFIG --skip-dns";
        return new ManifestYaml(
                "Apply this object to the control cluster. Credentials are never printed; create"
                        + " them with:\n"
                        + "  "
                        + credentials,
                List.of(member));
    }

    /**
     * Installs the agent, registers the member, and waits until both are Ready.
     *
     * @param progress receives a line for each step
     * @throws ClientException on timeout; the message says what is still pending
     */
    public void run(Duration timeout, Consumer<String> progress) throws InterruptedException {
        release.ifPresent(installed -> installed.requireSameAs(chart()));
        progress.accept(
                "found %s: region %s, zones %s, networks %s"
                        .formatted(
                                cluster.server(),
                                member.optionalText("spec", "region")
                                        .orElse("unknown (set it with --region)"),
                                abbreviate("zones"),
                                abbreviate("networks")));
        if (planner.removesVolumeAgent()) {
            removeVolumeAgent(progress);
        }
        if (planner.revokesEarlierTokens()) {
            cluster.delete(
                    new ResourceKey(ResourceType.SERVICE_ACCOUNTS, Namespace.SYSTEM, "portolan"));
        }
        boolean hasGateway = planner.managedGateway().isPresent();
        if (hasGateway) {
            deleteFormerRoutes();
        }
        if (release.isPresent()) {
            progress.accept("left the release's objects to Helm");
        } else {
            install(progress);
        }
        boolean forwardsDns = !hasGateway && forwardDns(progress);
        switch (installation.mode()) {
            case Push -> storeToken();
            case Pull -> installJoinToken();
        }
        registry.merge(member);
        progress.accept(
                "registered in " + installation.mode().name().toLowerCase(Locale.ROOT) + " mode");

        if (!hasGateway) {
            removeGateway(progress);
        }
        var readiness = new JoinReadiness(registry, cluster, progress);
        boolean renewsVolumeKey =
                planner.replicatesVolumes()
                        && (rotateVolumeKey
                                || VolumeCertificates.isRevoked(registry, installation.member()));
        Optional<Instant> revokeBefore =
                renewsVolumeKey
                        ? Optional.of(renewVolumeKey(readiness, timeout))
                        : Optional.empty();
        readiness.awaitAgents(timeout, hasStandbyDns());
        revokeBefore.ifPresent(time -> {
            VolumeCertificates.revokeBefore(registry, installation.member(), time);
            progress.accept("revoked the earlier volume certificates");
        });
        if (hasGateway) {
            // The gateway answers only now, because it needed the member's registration to start.
            forwardsDns = forwardDns(progress);
            readiness.awaitGatewayAddress();
        }
        if (forwardsDns) {
            readiness.awaitDns();
        }
        if (!hasStandbyDns() && remove(MemberManifests.standbyDns())) {
            progress.accept("removed the standby resolver");
        }
        progress.accept(installation.member() + " is Ready");
    }

    /** Returns false if the user must change the cluster DNS. */
    private boolean forwardDns(Consumer<String> progress) {
        List<String> resolvers = resolvers();
        Optional<String> manualReason =
                installation.skipDns()
                        ? Optional.of("--skip-dns is set")
                        : new CoreDnsForwarding(cluster).forwardTo(resolvers);
        progress.accept(
                manualReason
                        .map(reason ->
                                "CoreDNS is not set up: "
                                        + reason
                                        + ".\n"
                                        + CoreDnsForwarding.instructions(resolvers))
                        .orElse(
                                "CoreDNS forwards clusterset.local to "
                                        + String.join(", ", resolvers)));
        return manualReason.isEmpty();
    }

    /**
     * Returns the servers for {@code clusterset.local}, in the order in which CoreDNS asks them.
     * Only control nodes know latencies, so one is first. The standby is second, because each
     * silent server takes two of a client's five seconds.
     */
    private List<String> resolvers() {
        if (hasStandbyDns()) {
            List<String> resolvers = new ArrayList<>(installation.resolvers());
            cluster.get(MemberManifests.STANDBY_DNS_SERVICE)
                    .ifPresent(service -> resolvers.add(1, JoinAddresses.resolverBehind(service)));
            return resolvers;
        }
        return installation.chosenResolvers().isEmpty()
                ? List.of(gatewayResolver())
                : installation.chosenResolvers();
    }

    private String gatewayResolver() {
        ResourceKey service = MemberManifests.GATEWAY_DNS;
        return cluster.get(service)
                .map(JoinAddresses::resolverBehind)
                .orElse("CLUSTER_IP_OF_" + service.name() + ":1053");
    }

    private boolean hasStandbyDns() {
        return planner.managedGateway().isEmpty() && installation.chosenResolvers().isEmpty();
    }

    private List<Document> standbyDnsObjects() {
        return hasStandbyDns() ? MemberManifests.standbyDns(installation) : List.of();
    }

    /**
     * Applies objects whose pods pull the agent's image, with the pull secrets of its Deployment.
     */
    private void applyBesideAgent(List<Document> objects) {
        List<JsonNode> secrets =
                cluster.get(MemberManifests.AGENT)
                        .map(agent -> agent.items("spec", "template", "spec", "imagePullSecrets"))
                        .orElse(List.of());
        for (Document object : objects) {
            cluster.apply(
                    secrets.isEmpty() || !object.kind().equals("Deployment")
                            ? object
                            : object.edit(root ->
                                    root.withArray("/spec/template/spec/imagePullSecrets")
                                            .addAll(secrets)));
        }
    }

    private List<Document> gatewayObjects() {
        return planner.managedGateway()
                .map(settings -> MemberManifests.gateway(installation, settings))
                .orElse(List.of());
    }

    /**
     * Deletes the routes of a former federation, whose ports this one will give to other services.
     */
    private void deleteFormerRoutes() {
        Stream.of(ResourceType.SERVICES, ResourceType.ENDPOINT_SLICES, ResourceType.CONFIG_MAPS)
                .flatMap(type ->
                        cluster
                                .connection()
                                .list(
                                        type,
                                        Namespace.SYSTEM,
                                        Map.of(ManagedMetadata.DERIVED, "import"))
                                .stream())
                .filter(route ->
                        !ManagedMetadata.isManagedBy(
                                route, new FederationUid(installation.federation())))
                .map(ClusterClient::keyOf)
                .forEach(cluster::delete);
    }

    /** Returns false if nothing is left, which the first object shows because it goes last. */
    private boolean remove(List<Document> objects) {
        List<ResourceKey> keys = objects.stream().map(ClusterClient::keyOf).toList();
        boolean exists = cluster.get(keys.getFirst()).isPresent();
        if (exists) {
            keys.reversed().forEach(cluster::delete);
        }
        return exists;
    }

    private void removeGateway(Consumer<String> progress) {
        boolean existed = remove(MemberManifests.gateway());
        // Helm leaves the report of a gateway that it has removed.
        boolean hasReport =
                cluster.get(AgentObjects.REPORT)
                        .filter(report -> report.has("data", AgentObjects.GATEWAY_KEY))
                        .isPresent();
        if (hasReport) {
            cluster.patch(
                    AgentObjects.REPORT,
                    patch -> patch.withObject("/data").putNull(AgentObjects.GATEWAY_KEY));
        }
        if (existed || hasReport) {
            progress.accept(
                    "removed the gateway and its resolver; the cluster DNS must now forward"
                            + " clusterset.local to "
                            + String.join(", ", resolvers()));
        }
    }

    private void install(Consumer<String> progress) {
        memberObjects().forEach(cluster::apply);
        progress.accept("installed the ServiceAccounts, their RBAC rules, the CRDs and the agent");
        if (planner.replicatesVolumes()) {
            progress.accept("installed the volume agent");
        }
        if (installation.operators()) {
            progress.accept(
                    "allowed operators: the control cluster can write every kind here and grant any"
                            + " permission, like cluster-admin");
        } else {
            MemberManifests.operators()
                    .forEach(object -> cluster.delete(ClusterClient.keyOf(object)));
        }
        applyBesideAgent(standbyDnsObjects());
        applyBesideAgent(gatewayObjects());
        planner.managedGateway().ifPresent(_ -> progress.accept("installed the gateway"));
    }

    private void removeVolumeAgent(Consumer<String> progress) throws InterruptedException {
        var removal =
                new VolumeAgentRemoval(installation.member(), registry, destroyCopies, progress);
        removal.check(Optional.of(cluster), /* stopPrimaries= */ false);
        removal.purge(cluster);
        VolumeCertificates.revokeAll(registry, installation.member());
        MemberManifests.volumeAgent()
                .reversed()
                .forEach(object -> cluster.delete(ClusterClient.keyOf(object)));
        cluster.delete(VolumeCertificates.MEMBER_SECRET);
        VolumeAgentRemoval.deleteBackupCredentials(cluster);
        progress.accept("removed the volume agent");
    }

    /** Returns the time before which to revoke certificates, once all agents have restarted. */
    private Instant renewVolumeKey(JoinReadiness readiness, Duration timeout)
            throws InterruptedException {
        Instant time = VolumeCertificates.rotationTime(registry, installation.member());
        readiness.await(() -> VolumeCertificates.request(registry, cluster, time), timeout);
        restart(MemberManifests.VOLUME_AGENT);
        return time;
    }

    private void restart(ResourceKey workload) {
        cluster.annotatePods(
                workload, "kubectl.kubernetes.io/restartedAt", Instant.now().toString());
    }

    private List<Document> memberObjects() {
        List<Document> objects = new ArrayList<>(MemberManifests.shared());
        objects.removeIf(object ->
                cluster.get(ClusterClient.keyOf(object))
                        .filter(found -> !MemberManifests.isInstalled(found))
                        .isPresent());
        objects.addAll(MemberManifests.owned(installation));
        if (planner.replicatesVolumes()) {
            objects.addAll(MemberManifests.volumeAgent(installation));
        }
        return objects;
    }

    /**
     * Sets up push mode by storing a new ServiceAccount token in the control cluster. The user's
     * own credentials are never stored.
     */
    private void storeToken() {

        cluster.delete(JoinToken.SECRET);
        Map<String, String> values =
                new HashMap<>(
                        MemberToken.request(
                                        cluster.connection(), TokenRenewal.LIFETIME, registry.now())
                                .secretValues());
        cluster.authority().ifPresent(pem -> values.put(MemberToken.CA_CERTIFICATE_KEY, pem));
        cluster.serverName().ifPresent(name -> values.put(MemberAccess.SERVER_NAME_KEY, name));
        ResourceKey secret = MemberRegistry.secretOf(installation.member());
        values.put(JoinToken.AGENT_KEY, installAgentKey(secret).publicKey());
        registry.replace(SecretData.create(secret, values));
    }

    /** Keeps a key that is still valid, because the backups of the control cluster know it. */
    private AgentIdentity installAgentKey(ResourceKey secret) {
        Optional<String> registered =
                registry.find(secret)
                        .flatMap(found -> new SecretData(found).value(JoinToken.AGENT_KEY));
        AgentIdentity identity =
                cluster.get(AgentIdentity.SECRET)
                        .map(SecretData::new)
                        .flatMap(AgentIdentity::read)
                        .filter(saved ->
                                registered.equals(Optional.of(saved.publicKey()))
                                        && saved.certificate().isEmpty())
                        .filter(saved ->
                                !new CertificateRevoker(registry).isRevoked(saved.publicKey()))
                        .orElseGet(AgentIdentity::generate);
        Document data = SecretData.create(AgentIdentity.SECRET, identity.secretValues());
        cluster.patch(AgentIdentity.SECRET, patch -> patch.set("data", data.at("data")));
        return identity;
    }

    /**
     * Sets up pull mode by giving the agent a join token. Restarts a running agent, because it
     * reads the token and the CA certificate of the join only at startup.
     */
    private void installJoinToken() {
        ResourceKey secret = MemberRegistry.secretOf(installation.member());
        if (!planner.staysInPullMode()) {
            registry.delete(secret);
        }
        // After a restore of an older api.pki, what the agent has learnt would lock it out.
        cluster.get(AgentObjects.PEERS)
                .ifPresent(_ ->
                        cluster.patch(
                                AgentObjects.PEERS,
                                patch ->
                                        patch.withObject("/data")
                                                .putNull(AgentObjects.AUTHORITIES_KEY)
                                                .putNull(AgentObjects.GENERATION_KEY)));
        cluster.apply(registry.issueJoinToken(secret, JOIN_TOKEN_VALIDITY).memberSecret());
        if (planner.wasInstalledInPullMode()) {
            restart(MemberManifests.AGENT);
        }
    }

    private String abbreviate(String field) {
        List<String> values = ObjectFields.strings(member.at("spec", field));
        return values.size() > 4
                ? values.subList(0, 4) + " and " + (values.size() - 4) + " more"
                : values.toString();
    }
}
