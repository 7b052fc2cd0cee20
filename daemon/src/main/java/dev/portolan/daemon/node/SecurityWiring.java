package dev.portolan.daemon.node;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.audit.AuditFileWriter;
import dev.portolan.api.audit.AuditLog;
import dev.portolan.api.audit.AuditPolicy;
import dev.portolan.api.listener.EndpointSecurity;
import dev.portolan.api.listener.ServingEndpoint;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.CertificateFiles;
import dev.portolan.api.security.OidcOptions;
import dev.portolan.api.security.OidcTokenVerifier;
import dev.portolan.cli.client.ClientException;
import dev.portolan.config.PortolanConfig;
import dev.portolan.config.SecurityConfig;
import dev.portolan.model.net.HostPort;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The setup of OIDC, certificate reloading and the audit log, which the Kubernetes and gRPC APIs
 * share.
 */
final class SecurityWiring {
    private SecurityWiring() {}

    /**
     * Starts the security features that the settings enable.
     *
     * @throws ClientException if the audit policy cannot be read or the audit log cannot be opened
     */
    static EndpointSecurity start(
            SecurityConfig config,
            PortolanNode.Environment environment,
            MeterRegistry registry,
            ComponentLifecycle lifecycle) {
        Optional<CertificateFiles> certificate =
                config.tls().map(tls -> new CertificateFiles(tls.certificate(), tls.key()));
        certificate.ifPresent(
                files -> lifecycle.add("api.tls", new ReloadLoop("api.tls", files::reload)));
        return new EndpointSecurity(
                environment.tokens(),
                config.oidc()
                        .map(oidc ->
                                lifecycle.add(
                                        "oidc",
                                        new OidcTokenVerifier(
                                                oidcOptions(oidc), environment.clock()))),
                Optional.empty(),
                certificate,
                config.audit()
                        .map(audit ->
                                AuditLog.of(
                                        readAuditPolicy(audit),
                                        lifecycle.add("audit", openAuditFile(audit, registry))
                                                ::append,
                                        environment.clock()))
                        .orElse(AuditLog.DISABLED));
    }

    /** Returns the endpoint of one API. Both APIs use the same server names and authentication. */
    static ServingEndpoint endpoint(
            HostPort listen,
            PortolanConfig config,
            CertificateAuthority authority,
            EndpointSecurity security) {
        return ServingEndpoint.of(listen.host(), listen.port(), authority)
                .withServerNames(config.api().names())
                .withSecurity(security);
    }

    private static OidcOptions oidcOptions(SecurityConfig.Oidc oidc) {
        return new OidcOptions(
                oidc.issuerUrl(),
                oidc.clientId(),
                oidc.caFile(),
                oidc.usernameClaim(),
                oidc.usernamePrefix(),
                oidc.groupsClaim(),
                oidc.groupsPrefix(),
                oidc.requiredClaims(),
                oidc.signingAlgorithms());
    }

    private static AuditPolicy readAuditPolicy(SecurityConfig.Audit audit) {
        if (audit.policyFile().isEmpty()) {
            return AuditPolicy.builtIn();
        }
        Path file = audit.policyFile().get();
        try {
            return AuditPolicy.parse(file.toString(), Files.readString(file));
        } catch (IOException | IllegalArgumentException e) {
            throw new ClientException("audit.policyFile is not a readable audit policy", e);
        }
    }

    private static AuditFileWriter openAuditFile(
            SecurityConfig.Audit audit, MeterRegistry registry) {
        try {
            var file =
                    new AuditFileWriter(
                            audit.path(), (long) audit.maxMegabytes() << 20, audit.maxBackups());
            FunctionCounter.builder(
                            "portolan_api_audit_dropped_events",
                            file,
                            AuditFileWriter::droppedLines)
                    .description("Audit events that could not be written.")
                    .register(registry);
            return file;
        } catch (IOException e) {
            throw new ClientException("audit.path cannot be written", e);
        }
    }
}
