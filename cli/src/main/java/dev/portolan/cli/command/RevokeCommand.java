package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.join.CertificateRevoker;
import dev.portolan.cli.join.MemberRegistry;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.RevocationList;
import dev.portolan.model.net.Pem;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** {@code portolan revoke}: edits the list of certificates that all control nodes refuse. */
@Command(
        name = "revoke",
        description =
                "Revokes certificates on every port of all control nodes, and ends their sessions.")
public final class RevokeCommand {
    private static final String UNDO = "Accepts the certificates again.";

    @Mixin private OutputOptions output;
    @Mixin private ControlAccessOptions server;

    /** A row of {@code revoke list}. */
    record Listed(String id, String subject, String revokedAt) {}

    @Command(
            name = "node",
            description =
                    "Revokes all certificates, even future ones, of a control node that you have"
                            + " removed.")
    void node(
            @Mixin ChangeTracker change,
            @Option(names = "--undo", description = UNDO) boolean undo,
            @Parameters(paramLabel = "NAME", description = "The node.") String name) {
        apply(
                change,
                undo,
                _ -> RevocationList.Subject.node(name),
                "if its directory api.pki has leaked, also rotate the authority"
                        + " (docs/guides/revocation.md)");
    }

    @Command(
            name = "agent",
            description =
                    "Revokes the key of a member's agent. In pull mode, the member is unreachable"
                            + " until its agent registers again.")
    void agent(
            @Mixin ChangeTracker change,
            @Option(names = "--undo", description = UNDO) boolean undo,
            @Parameters(paramLabel = "NAME", description = "The member cluster.")
                    ClusterName name) {
        apply(
                change,
                undo,
                revoker -> revoker.agentOf(name),
                "in pull mode, the member is unreachable until you apply the output of `portolan"
                        + " join-token "
                        + name
                        + "` there");
    }

    @Command(name = "user", description = "Revokes the client certificates that a user has now.")
    void user(
            @Mixin ChangeTracker change,
            @Option(names = "--undo", description = UNDO) boolean undo,
            @Parameters(paramLabel = "NAME", description = "The common name in the certificates.")
                    String name) {
        apply(
                change,
                undo,
                _ -> RevocationList.Subject.user(name),
                "tokens, and certificates that become valid later, still work");
    }

    @Command(
            name = "certificate",
            description = "Revokes a certificate, and all others for the same key.")
    void certificate(
            @Mixin ChangeTracker change,
            @Option(names = "--undo", description = UNDO) boolean undo,
            @Parameters(
                            paramLabel = "FILE",
                            description = "A PEM file that begins with the certificate.")
                    Path file)
            throws IOException {
        X509Certificate certificate =
                Pem.parseCertificates(
                                file.toString(),
                                Files.readString(file, StandardCharsets.ISO_8859_1))
                        .getFirst();
        if (certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            throw new ClientException(
                    file
                            + " is the certificate of an authority; to replace that, see"
                            + " docs/guides/revocation.md");
        }
        apply(
                change,
                undo,
                _ ->
                        RevocationList.Subject.key(
                                certificate.getPublicKey().getEncoded(),
                                certificate.getSubjectX500Principal().getName()),
                "a new certificate needs a new key");
    }

    @Command(name = "list", description = "Lists the revocations, the oldest first.")
    void list() {
        try (var control = server.connect()) {
            List<Listed> rows =
                    new CertificateRevoker(new MemberRegistry(control))
                            .list().entries().entrySet().stream()
                                    .map(entry ->
                                            new Listed(
                                                    entry.getKey(),
                                                    entry.getValue().description(),
                                                    entry.getValue().time().toString()))
                                    .sorted(
                                            Comparator.comparing(Listed::revokedAt)
                                                    .thenComparing(Listed::id))
                                    .toList();
            output.print(
                    Map.of("revocations", rows),
                    rows.isEmpty()
                            ? "no certificate is revoked"
                            : rows.stream()
                                    .map(row -> row.revokedAt() + "  " + row.subject())
                                    .collect(Collectors.joining("\n")));
        }
    }

    private void apply(
            ChangeTracker change,
            boolean undo,
            Function<CertificateRevoker, RevocationList.Subject> select,
            String advice) {
        try (var control = server.connect()) {
            var revoker = new CertificateRevoker(new MemberRegistry(control));
            RevocationList.Subject subject = select.apply(revoker);
            change.begin("run `portolan revoke list`");
            if (undo) {
                revoker.undo(subject);
                output.print(
                        Map.of("accepted", subject),
                        subject.description() + " is no longer revoked");
            } else {
                revoker.revoke(subject);
                output.print(
                        Map.of("revoked", subject),
                        "revoked " + subject.description() + "; " + advice);
            }
        }
    }
}
