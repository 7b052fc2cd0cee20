package dev.portolan.cli.join;

import dev.portolan.cli.client.ClientException;
import dev.portolan.members.credentials.MemberAuthority;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberCredential;
import dev.portolan.model.control.NodeCertificates;
import dev.portolan.model.net.Authority;
import dev.portolan.model.net.PemException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The command line's access to the three certificate authorities. A failure throws {@link
 * ClientException}.
 */
public record Authorities(MemberRegistry registry) {
    public static final String CONTROL = "control";

    /**
     * The state of one authority.
     *
     * @param waitingFor the nodes and members that depend on the previous generation
     */
    public record Status(
            String name,
            int generation,
            Instant expires,
            boolean overlap,
            List<String> waitingFor) {
        public String describe() {
            return "generation %d, expires %s".formatted(generation, expires)
                    + (overlap ? "; the previous one is still trusted" : "")
                    + (waitingFor.isEmpty() ? "" : "; waiting for " + MessageText.list(waitingFor));
        }
    }

    /** Returns the authorities that are in use. */
    public List<Status> list() {
        List<MemberCluster> members = registry.members();
        List<Status> all = new ArrayList<>();
        NodeCertificates nodes = nodes();
        nodes.nodes().values().stream()
                .max(Comparator.comparingInt(NodeCertificates.Report::generation))
                .ifPresent(
                        newest -> all.add(ofControl(newest.trusted().getFirst(), nodes, members)));
        for (MemberAuthority kind : MemberAuthority.values()) {
            registry.find(kind.key())
                    .map(MemberAuthority::read)
                    .ifPresent(authority -> all.add(of(kind, authority, members)));
        }
        return all;
    }

    private NodeCertificates nodes() {
        return NodeCertificates.of(registry.find(NodeCertificates.KEY));
    }

    /** Returns the nodes that sign with another key. */
    public List<String> nodesNotUsing(X509Certificate signer) {
        return nodes().nodes().entrySet().stream()
                .filter(node ->
                        !node.getValue()
                                .trusted()
                                .getFirst()
                                .getPublicKey()
                                .equals(signer.getPublicKey()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the nodes and members that have not switched to the control cluster's signer. */
    public List<String> waitingFor(X509Certificate signer) {
        return ofControl(signer, nodes(), registry.members()).waitingFor();
    }

    private static Status ofControl(
            X509Certificate signer, NodeCertificates nodes, List<MemberCluster> members) {
        int generation = Authority.generationOf(signer.getSubjectX500Principal());
        Stream<String> agents =
                members.stream()
                        .filter(member ->
                                member.credential(MemberCredential.AGENT)
                                        .flatMap(MemberCredential::generation)
                                        .filter(own -> own != generation)
                                        .isPresent())
                        .map(member -> "member " + member.name());
        return new Status(
                CONTROL,
                generation,
                signer.getNotAfter().toInstant(),
                nodes.nodes().values().stream().anyMatch(node -> node.trusted().size() > 1),
                Stream.concat(
                                Stream.concat(
                                                nodes.lacking(signer).stream(),
                                                nodes.refusing().stream())
                                        .map(node -> "node " + node),
                                agents)
                        .toList());
    }

    private static Status of(
            MemberAuthority kind, Authority authority, List<MemberCluster> members) {
        return new Status(
                kind.toString(),
                authority.generation(),
                authority.expiry(),
                authority.previous().isPresent(),
                kind.lacking(authority.generation(), members).stream()
                        .map(member -> "member " + member)
                        .toList());
    }

    /** Returns the members that have not received a certificate from an authority's signer. */
    public List<String> waitingFor(MemberAuthority kind, Authority authority) {
        return of(kind, authority, registry.members()).waitingFor();
    }

    /** Changes an authority. Fails if another writer has changed it meanwhile. */
    public Authority update(MemberAuthority kind, UnaryOperator<Authority> change) {
        Document secret =
                registry.find(kind.key())
                        .orElseThrow(() ->
                                new ClientException(
                                        "no member has used the authority of the "
                                                + kind
                                                + " yet"));
        Authority next = change.apply(MemberAuthority.read(secret));
        registry.replace(MemberAuthority.write(secret, next));
        return next;
    }

    /**
     * Returns the findings of {@code portolan doctor} on the authorities and the nodes'
     * certificates.
     */
    public List<DoctorFinding> examine() {
        List<DoctorFinding> findings = new ArrayList<>();
        try {
            Instant now = Instant.now();
            for (Status authority : list()) {
                String message = authority.name() + ": " + authority.describe();
                findings.add(
                        authority.overlap() || !authority.waitingFor().isEmpty()
                                ? DoctorFinding.warning(
                                        "authority",
                                        message,
                                        "finish the rotation; see docs/guides/revocation.md")
                                : DoctorFinding.ok("authority", message));
            }
            nodes().nodes()
                    .forEach((node, report) ->
                            report.expiries()
                                    .forEach((setting, expiry) ->
                                            findings.add(
                                                    DoctorFinding.ofExpiry(
                                                            MemberCredential.of(
                                                                    setting + " on " + node,
                                                                    Instant.EPOCH,
                                                                    expiry),
                                                            now,
                                                            setting.equals("api.pki")
                                                                    ? "run `portolan authority"
                                                                          + " rotate control`, and"
                                                                          + " hand out new"
                                                                          + " kubeconfigs"
                                                                    : "replace the file"))));
        } catch (ClientException | PemException e) {
            findings.add(
                    DoctorFinding.skipped(
                            "authority",
                            String.valueOf(e.getMessage()),
                            "run `portolan authority status` as an administrator"));
        }
        return findings;
    }
}
