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
import dev.portolan.members.credentials.VolumeRevocations;
import dev.portolan.members.health.ClusterIdentities;
import dev.portolan.members.pull.AgentIdentity;
import dev.portolan.members.pull.JoinToken;
import dev.portolan.model.cluster.ConnectionMode;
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
    private final MemberDns dns;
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
        Optional<MemberInstallation> installed = MemberInstallation.findIn(cluster);
        var observed =
                new JoinPlanner.ObservedState(
                        clusterId,
                        cluster.server(),
                        NodeTopology.of(cluster.list(ResourceType.NODES)),
                        installed,
                        release,
                        installed.filter(MemberInstallation::volumes).isPresent()
                                && hasNoVolumeGroups(),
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
        dns = new MemberDns(cluster, installation);
        member = planner.memberCluster();
        registry.validate(member);
    }

    /** A discovery that lacks the kind proves nothing, because it may have failed in part. */
    private boolean hasNoVolumeGroups() {
        return cluster.connection().discover().find(ResourceType.VOLUME_GROUPS).isPresent()
                && cluster.list(ResourceType.VOLUME_GROUPS).isEmpty();
    }

    /** Returns the objects for the member as YAML, with the change to CoreDNS as a comment. */
    public ManifestYaml memberYaml() {
        return new ManifestYaml(
                "Apply these objects to the member.\n"
                    + "The first time, then repeat this command: the block below needs the address"
                    + " of one of their Services.\n"
                        + CoreDnsForwarding.instructions(dns.resolvers()),
                Stream.of(memberObjects(), gatewayObjects(), standbyDnsObjects())
                        .flatMap(List::stream)
                        .toList());
    }

    /** Returns the values for the agent's Helm chart as YAML. */
    public ManifestYaml valuesYaml() {
        return new ManifestYaml(
                "Values for the chart portolan-agent. They hold no credentials.",
                List.of(new AgentChart(installation).values()));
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
        release.ifPresent(chart -> chart.requireSameAs(new AgentChart(installation)));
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
            if (member.has("spec", "componentSource")) {
                progress.accept(
                        "allowed the release to add and remove the gateway and the volume agent; to"
                            + " forbid that, set the MemberCluster's spec.componentSource to Spec");
            }
        } else {
            install(progress);
        }
        boolean forwardsDns = !hasGateway && dns.forward(progress);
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
                                || new VolumeRevocations(installation.member(), registry::find)
                                        .isRevoked());
        Optional<Instant> revokeBefore =
                renewsVolumeKey
                        ? Optional.of(renewVolumeKey(readiness, timeout))
                        : Optional.empty();
        readiness.awaitAgents(timeout, installation.hasStandbyDns());
        revokeBefore.ifPresent(time -> {
            VolumeCertificates.revokeBefore(registry, installation.member(), time);
            progress.accept("revoked the earlier volume certificates");
        });
        if (hasGateway) {
            // The gateway answers only now, because it needed the member's registration to start.
            forwardsDns = dns.forward(progress);
            readiness.awaitGatewayAddress();
        }
        if (forwardsDns) {
            readiness.awaitDns();
        }
        if (!installation.hasStandbyDns() && remove(MemberManifests.standbyDns())) {
            progress.accept("removed the standby resolver");
        }
        progress.accept(installation.member() + " is Ready");
    }

    private List<Document> standbyDnsObjects() {
        return installation.hasStandbyDns() ? MemberManifests.standbyDns(installation) : List.of();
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
        return installation
                .gatewayImage()
                .map(image -> MemberManifests.gateway(installation, image))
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
        boolean hasReport = removeGatewayReport(cluster);
        if (existed || hasReport) {
            progress.accept(
                    "removed the gateway and its resolver; the cluster DNS must now forward"
                            + " clusterset.local to "
                            + String.join(", ", dns.resolvers()));
        }
    }

    /** Returns false if the report has no part of a gateway. Helm leaves that of a removed one. */
    static boolean removeGatewayReport(ClusterClient cluster) {
        boolean exists =
                cluster.get(AgentObjects.REPORT)
                        .filter(report -> report.has("data", AgentObjects.GATEWAY_KEY))
                        .isPresent();
        if (exists) {
            cluster.patch(
                    AgentObjects.REPORT,
                    patch -> patch.withObject("/data").putNull(AgentObjects.GATEWAY_KEY));
        }
        return exists;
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
