package dev.portolan.cli.join;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ComponentSource;
import dev.portolan.model.cluster.ConnectionMode;
import dev.portolan.model.cluster.ManagedGateway;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The planning step of {@code portolan join}. It computes the objects to write, and rejects a join
 * that would damage a federation. It changes nothing.
 */
final class JoinPlanner {
    /**
     * The endpoint of a member in pull mode, in which the control cluster reaches the API server
     * through a tunnel that the member's agent opens. Every API server's certificate includes this
     * name, and the agent chooses the actual address.
     */
    private static final String IN_CLUSTER_ENDPOINT = "https://kubernetes.default.svc";

    private static final String MANAGED = "managed";

    /**
     * The state of the cluster and of the federation before the join.
     *
     * @param server the API server in the member's kubeconfig
     * @param installed the result of an earlier, possibly interrupted join
     * @param release the Helm release that manages the agent
     * @param isGateUnused true if the member has a volume agent, and is known to be neither the
     *     primary nor a replica of any volume
     */
    record ObservedState(
            String clusterId,
            String server,
            NodeTopology nodes,
            Optional<MemberInstallation> installed,
            Optional<AgentChart> release,
            boolean isGateUnused,
            String federation,
            List<MemberCluster> members) {}

    private final ClusterName name;
    private final JoinOptions options;
    private final ObservedState observed;
    private final Optional<MemberCluster> existing;

    /**
     * Creates a planner.
     *
     * @throws ClientException if the name belongs to another cluster, or the cluster has joined
     *     under another name or federation
     */
    JoinPlanner(ClusterName name, JoinOptions options, ObservedState observed) {
        this.name = name;
        this.options = options;
        this.observed = observed;
        existing =
                observed.members().stream()
                        .filter(member -> member.name().equals(name))
                        .findFirst();
        checkIdentity();
        if (options.destroyCopies && !removesVolumeAgent()) {
            throw new ClientException(VolumeAgentRemoval.FLAG + " needs --volumes=false");
        }
    }

    /**
     * Checks that a cluster has one name in one federation. A cluster's ID is the UID of its {@code
     * kube-system} namespace. A member whose status has no ID yet is recognised by the name that an
     * earlier join recorded in the cluster.
     */
    private void checkIdentity() {
        for (MemberCluster member : observed.members()) {
            String id = member.status().clusterId();
            boolean sameCluster =
                    id.isEmpty()
                            ? previousInstallation()
                                    .filter(earlier -> earlier.member().equals(member.name()))
                                    .isPresent()
                            : id.equals(observed.clusterId());
            if (sameCluster && !member.name().equals(name)) {
                throw new ClientException(
                        "this cluster is already the member %s; to rename it, run `portolan unjoin %s` first"
                                .formatted(member.name(), member.name()));
            }
            if (!sameCluster && !id.isEmpty() && member.name().equals(name)) {
                throw new ClientException(
                        "the member %s is another cluster; choose another name, or run `portolan unjoin %s` first"
                                .formatted(name, name));
            }
        }
        if (observed.installed().isPresent()
                && previousInstallation().isEmpty()
                && !options.adopt) {
            MemberInstallation other = observed.installed().get();
            throw new ClientException(
                    "this cluster is the member %s of another federation at %s; unjoin it there, or use --adopt if that control cluster is lost"
                            .formatted(other.member(), other.controlNodes().getFirst()));
        }
    }

    /** Returns true if the member is in pull mode and stays in it. */
    boolean staysInPullMode() {
        return mode() == ConnectionMode.Pull
                && existing.filter(member -> member.spec().mode() == ConnectionMode.Pull)
                        .isPresent();
    }

    /**
     * Returns true if the tokens issued so far for Portolan's ServiceAccount in the member must
     * stop working: the cluster is taken over from another federation, or switches from push to
     * pull mode.
     */
    boolean revokesEarlierTokens() {
        return observed.installed().isPresent()
                && (previousInstallation().isEmpty()
                        || (mode() == ConnectionMode.Pull && !wasInstalledInPullMode()));
    }

    boolean wasInstalledInPullMode() {
        return observed.installed()
                .filter(earlier -> earlier.mode() == ConnectionMode.Pull)
                .isPresent();
    }

    MemberInstallation installation(UserKubeconfig control) {
        Optional<MemberInstallation> addresses =
                previousInstallation().filter(_ -> options.controlAddresses.isEmpty());
        List<URI> nodes =
                addresses
                        .map(MemberInstallation::controlNodes)
                        .orElseGet(() -> controlNodes(control.server()));
        List<String> resolvers =
                options.resolvers.isEmpty()
                        ? previousInstallation()
                                .map(MemberInstallation::chosenResolvers)
                                .orElse(List.of())
                        : options.resolvers.stream().map(JoinAddresses::resolver).toList();

        if (mode() == ConnectionMode.Pull && control.skipsVerification()) {
            throw new ClientException(
                    "an agent in pull mode must verify the control cluster; replace"
                            + " insecure-skip-tls-verify in your kubeconfig with"
                            + " certificate-authority");
        }
        return new MemberInstallation(
                name,
                observed.federation(),
                mode(),
                image(),
                nodes,
                control.authority()
                        .or(() -> previousInstallation().map(MemberInstallation::controlAuthority))
                        .orElse(""),
                resolvers,
                options.skipDns
                        .or(() -> observed.installed().map(MemberInstallation::skipDns))
                        .orElse(false),
                options.operators
                        .or(() -> observed.installed().map(MemberInstallation::operators))
                        .orElse(false),
                nodePath(
                        "--kubelet-dir",
                        options.kubeletDirectory,
                        MemberInstallation::kubeletDirectory),
                nodePath(
                        "--watchdog-device",
                        options.watchdogDevice,
                        MemberInstallation::watchdogDevice),
                replicatesVolumes(),
                managedGateway().map(ManagedGateway::image));
    }

    private String nodePath(
            String name, Optional<String> option, Function<MemberInstallation, String> installed) {
        if (option.filter(path -> !path.isEmpty() && !path.startsWith("/")).isPresent()) {
            throw new ClientException(name + " must be an absolute path, but is " + option.get());
        }
        return option.or(() -> observed.installed().map(installed)).orElse("");
    }

    /**
     * Returns true if the member gets a volume agent, or has one from its Helm release or an
     * earlier join.
     */
    boolean replicatesVolumes() {
        return options.volumes.orElse(
                gateImage().isPresent()
                        || observed.release()
                                .filter(release -> release.installation().volumes())
                                .isPresent());
    }

    /** Returns true if the user asked to remove the volume agent. */
    boolean removesVolumeAgent() {
        return options.volumes.equals(Optional.of(false));
    }

    /**
     * Returns the managed gateway that the member gets, or keeps from its Helm release or an
     * earlier join.
     */
    Optional<ManagedGateway> managedGateway() {
        Optional<ManagedGateway> stored = storedGateway();
        Optional<String> keptImage =
                observed.release()
                        .map(release -> release.installation().gatewayImage())
                        .orElse(stored.map(ManagedGateway::image));
        if (!options.gateway.map(MANAGED::equals).orElse(keptImage.isPresent())) {
            if (options.gatewayImage.isPresent() || options.gatewayAddress.isPresent()) {
                throw new ClientException(
                        "--gateway-image and --gateway-address need --gateway managed");
            }
            return Optional.empty();
        }
        try {
            return Optional.of(
                    new ManagedGateway(
                            options.gatewayImage
                                    .or(() -> keptImage)
                                    .filter(image -> !image.isEmpty())
                                    .orElse(JoinOptions.DEFAULT_GATEWAY_IMAGE),
                            options.gatewayAddress
                                    .or(() -> stored.map(ManagedGateway::address))
                                    .orElse("")));
        } catch (IllegalArgumentException e) {
            throw new ClientException("--gateway-address must be HOST:PORT", e);
        }
    }

    private Optional<ManagedGateway> storedGateway() {
        return existing.flatMap(member -> member.spec().managedGateway());
    }

    private Optional<String> gateImage() {
        return existing.map(member -> member.spec().volumeGateImage())
                .filter(image -> !image.isEmpty());
    }

    /**
     * A new image restarts protected workloads, and an administrator's choice stays. Otherwise the
     * gate follows the agent, so that a second join corrects an image that cannot be pulled.
     */
    private boolean keepsGateImage(String image) {
        return !observed.isGateUnused()
                || observed.installed().filter(earlier -> earlier.image().equals(image)).isEmpty();
    }

    private String image() {
        return options.image
                .or(() -> observed.installed().map(MemberInstallation::image))
                .orElse(JoinOptions.DEFAULT_IMAGE);
    }

    /** Returns the MemberCluster as a merge patch: fields that it omits stay as they are. */
    Document memberCluster() {
        ObjectNode root =
                ObjectSkeleton.of(
                        "portolan.dev/v1alpha1", MemberCluster.KIND, MemberCluster.key(name));
        options.labels.forEach((key, value) -> root.withObject("/metadata/labels").put(key, value));
        if (options.adopt) {
            root.withObject("/metadata/annotations").put(WorkloadAdoption.ANNOTATION, "true");
        }
        ObjectNode spec =
                root.withObject("/spec").put("mode", mode().name()).put("endpoint", endpoint());
        ResourceKey secret = MemberRegistry.secretOf(name);
        spec.withObject("/credentialsRef")
                .put("namespace", secret.namespace().name())
                .put("name", secret.name());
        choose(options.provider, MemberCluster.Spec::provider, observed.nodes().provider())
                .ifPresent(provider -> spec.put("provider", provider));
        choose(options.region, MemberCluster.Spec::region, observed.nodes().region())
                .ifPresent(region -> spec.put("region", region));
        observed.nodes().zones().forEach(zone -> spec.withArray("/zones").add(zone));
        networks().forEach(network -> spec.withArray("/networks").add(network));
        if (replicatesVolumes()) {
            spec.put(
                    "volumeGateImage",
                    gateImage().filter(this::keepsGateImage).orElseGet(this::image));
        } else if (gateImage().isPresent()) {
            spec.putNull("volumeGateImage");
        }
        // An administrator's choice of Spec stays. Without a release, only a join changes
        // components.
        if (observed.release().isPresent()
                && existing.flatMap(member -> member.spec().componentSource()).isEmpty()) {
            spec.put("componentSource", ComponentSource.Member.name());
        } else if (observed.release().isEmpty()
                && existing.filter(MemberCluster::choosesComponents).isPresent()) {
            spec.putNull("componentSource");
        }
        options.podNetwork.ifPresent(network -> spec.put("podNetwork", network));
        if (options.gateway
                .filter(value -> !value.equals(MANAGED) && !value.equals("none"))
                .isPresent()) {
            spec.set("gateway", Json.tree(JoinAddresses.gateway(options.gateway.get())));
        } else if (options.gateway.isPresent()
                && existing.flatMap(member -> member.spec().gateway()).isPresent()) {
            spec.putNull("gateway");
        }
        if (storedGateway().isPresent()) {
            spec.putNull("managedGateway");
        }
        managedGateway()
                .ifPresent(gateway ->
                        spec.putObject("managedGateway")
                                .put("image", gateway.image())
                                .put("address", gateway.address()));
        return Document.wrap(root);
    }

    /** Returns the settings of an earlier join to this same federation. */
    private Optional<MemberInstallation> previousInstallation() {
        return observed.installed()
                .filter(earlier -> earlier.federation().equals(observed.federation()));
    }

    private ConnectionMode mode() {
        return options.mode
                .or(() -> observed.installed().map(MemberInstallation::mode))
                .or(() -> existing.map(member -> member.spec().mode()))
                .orElse(ConnectionMode.Push);
    }

    private List<URI> controlNodes(URI server) {
        return options.controlAddresses.isEmpty()
                ? List.of(JoinAddresses.defaultControlNode(server, observed.nodes().addresses()))
                : options.controlAddresses.stream()
                        .map(address -> JoinAddresses.controlNode(address, server))
                        .toList();
    }

    private String endpoint() {
        return mode() == ConnectionMode.Pull
                ? IN_CLUSTER_ENDPOINT
                : choose(options.endpoint, MemberCluster.Spec::endpoint, "")
                        .filter(url -> !url.equals(IN_CLUSTER_ENDPOINT))
                        .orElse(observed.server());
    }

    /**
     * Returns the networks that identify the member's DNS clients. Detected networks that another
     * member already has are omitted, because many clusters use the same pod subnets.
     */
    private List<String> networks() {
        if (!options.networks.isEmpty()) {
            options.networks.forEach(JoinAddresses::requireNetwork);
            return options.networks;
        }
        return Stream.concat(
                        existing.stream().flatMap(member -> member.spec().networks().stream()),
                        observed.nodes().networksOutside(observed.members()).stream())
                .toList();
    }

    /** Returns the first value that is set: the option, the stored value, or the detected value. */
    private Optional<String> choose(
            Optional<String> option, Function<MemberCluster.Spec, String> stored, String detected) {
        return Stream.of(
                        option.orElse(""),
                        existing.map(MemberCluster::spec).map(stored).orElse(""),
                        detected)
                .filter(value -> !value.isEmpty())
                .findFirst();
    }
}
