package dev.portolan.model.control;

import com.google.common.collect.ImmutableSortedMap;

import dev.portolan.model.net.Authority;
import dev.portolan.model.net.Pem;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The certificates that each control node has loaded, which the nodes report in the ConfigMap
 * {@link #KEY}. It has one key for each node.
 */
public record NodeCertificates(SortedMap<String, Report> nodes) {
    public static final ResourceKey KEY =
            new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.SYSTEM, "node-certificates");

    public NodeCertificates {
        nodes = ImmutableSortedMap.copyOf(nodes);
    }

    /**
     * One node's certificates.
     *
     * @param authorities the control cluster's {@link Authority#trustedPem}
     * @param expiries the expiry of each certificate file, by the setting that names it
     * @param refusal the reason for which the node does not use the files that it has now
     */
    public record Report(
            String authorities, Map<String, Instant> expiries, Optional<String> refusal) {
        public Report {
            var _ = Pem.parseCertificates("authorities", authorities);
            expiries = ImmutableSortedMap.copyOf(expiries);
        }

        /** Returns the authority that signs, and during an overlap its predecessor. */
        public List<X509Certificate> trusted() {
            return Pem.parseCertificates("authorities", authorities);
        }

        public int generation() {
            return Authority.generationOf(trusted().getFirst().getSubjectX500Principal());
        }
    }

    /** Reads the ConfigMap. It omits a damaged report, which its node then writes again. */
    public static NodeCertificates of(Optional<Document> configMap) {
        return configMap
                .orElseGet(Document::empty)
                .decodeCached(NodeCertificates.class, NodeCertificates::read);
    }

    private static NodeCertificates read(Document configMap) {
        SortedMap<String, Report> nodes = new TreeMap<>();
        configMap
                .textMap("data")
                .forEach((node, json) -> parse(json).ifPresent(report -> nodes.put(node, report)));
        return new NodeCertificates(nodes);
    }

    private static Optional<Report> parse(String json) {
        try {
            return Optional.of(Document.parse(json).read(Report.class));
        } catch (DocumentException _) {
            return Optional.empty();
        }
    }

    /** Returns the authorities that any node trusts, as PEM; empty without reports. */
    public String authoritiesPem() {
        return Pem.encode(
                nodes.values().stream()
                        .flatMap(node -> node.trusted().stream())
                        .distinct()
                        .toList());
    }

    /** Returns the generation that all nodes have reached. */
    public int generation() {
        return nodes.values().stream().mapToInt(Report::generation).min().orElse(1);
    }

    /** Returns each node that refuses its files, with the reason in parentheses. */
    public List<String> refusing() {
        return nodes.entrySet().stream()
                .flatMap(node ->
                        node
                                .getValue()
                                .refusal()
                                .map(reason -> node.getKey() + " (" + reason + ")")
                                .stream())
                .toList();
    }

    /** Returns the nodes that do not trust an authority's key. */
    public List<String> lacking(X509Certificate authority) {
        return nodes.entrySet().stream()
                .filter(node ->
                        node.getValue().trusted().stream()
                                .noneMatch(known ->
                                        known.getPublicKey().equals(authority.getPublicKey())))
                .map(Map.Entry::getKey)
                .toList();
    }
}
