package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.control.raft.peer.PeerIdentity;
import dev.portolan.daemon.node.RenewingNodeCredentials;
import dev.portolan.members.connect.MemberToken;
import dev.portolan.members.credentials.MemberAuthority;
import dev.portolan.members.gateway.GatewaySecret;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberCredential;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.net.Pem;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.RecoveryOperation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Set;

/** Runs a federation through eleven years, in jumps, without a person. */
@Tag("long")
final class ElevenYearsTest {
    private static final Duration JUMP = Duration.ofDays(15);
    private static final int JUMPS_PER_YEAR = 25;

    private VirtualFederation federation;

    @Test
    void stillDeploysCallsAndFailsOver(@TempDir Path directory) throws Exception {
        federation = new VirtualFederation(1, directory);
        federation.members.forEach(this::useExpiringCredentials);
        var control = CertificateAuthority.inMemory("portolan", federation.clock);
        var node =
                new RenewingNodeCredentials(
                        control, new PeerIdentity("portolan", new NodeName("a")), federation.clock);
        federation.play(new Act.Apply("orders"), new Act.Apply("web"), new Act.Wait(60));

        for (int year = 1; year <= 11; year++) {
            int objects = federation.leader().state().size();
            for (int jump = 0; jump < JUMPS_PER_YEAR; jump++) {
                federation.clock.jump(JUMP);
                federation.leader().skip(JUMP);
                federation.play(new Act.Wait(12));
                assertCredentialsWork();
                verify(node.current().chain(), control.certificatePem());
            }
            assertThat(federation.leader().state().size())
                    .as("the objects after an idle year")
                    .isLessThanOrEqualTo(objects);
            federation.play(
                    Act.setImage("web", "busybox:" + year),
                    new Act.Recover(
                            RecoveryOperation.Type.Relocate, year % 2 == 0 ? "alpha" : "beta"),
                    new Act.Wait(60));
        }

        assertThat(primary()).isEqualTo("beta");
        federation.play(
                new Act.Outage("beta", VirtualMember.Fault.POWER_OFF, 400), new Act.Wait(390));
        assertThat(primary()).isNotEqualTo("beta");
        federation.play(new Act.Apply("queue"));
        new Convergence(federation).check(List.of());
    }

    private void useExpiringCredentials(VirtualMember member) {
        Instant now = federation.clock.instant();
        var secret = new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, member.name.value());
        federation.play(
                new Act.Put(
                        SecretData.create(
                                secret,
                                new MemberToken(member.newToken(), now, now).secretValues())),
                new Act.Edit(
                        MemberCluster.key(member.name),
                        "/spec/managedGateway",
                        "{\"image\": \"haproxy\"}"));
    }

    /** Checks each certificate in a member against what the other members trust. */
    private void assertCredentialsWork() throws GeneralSecurityException {
        for (VirtualMember caller : federation.members) {
            MemberCluster status =
                    MemberCluster.read(
                            federation.operator.get(MemberCluster.key(caller.name)).orElseThrow());
            assertThat(status.isReady())
                    .as("%s at %s", caller.name, federation.clock.instant())
                    .isTrue();
            assertThat(status.status().credentials())
                    .allMatch(credential ->
                            credential.warnAfter().isAfter(federation.clock.instant()))
                    .map(MemberCredential::name)
                    .containsExactly("token", "volumes", "gateways");
            for (VirtualMember callee : federation.members) {
                verify(
                        Pem.parseCertificates("volumes", volumes(caller, "tls.crt")),
                        volumes(callee, "ca.crt"));
                verify(
                        Pem.parseCertificates("gateway", gateway(caller).certificate()),
                        gateway(callee).authority());
            }
        }
    }

    private static String volumes(VirtualMember member, String key) {
        return new SecretData(
                        member.get(MemberAuthority.VOLUMES.keyInMember()).orElseThrow().content())
                .value(key)
                .orElseThrow();
    }

    private static GatewaySecret gateway(VirtualMember member) {
        var secret =
                new SecretData(
                        member.get(MemberAuthority.GATEWAYS.keyInMember()).orElseThrow().content());
        return Document.parse(secret.value("gateway.json").orElseThrow()).read(GatewaySecret.class);
    }

    /** Like OpenSSL and Go, it also requires the authority to be valid. */
    private void verify(List<X509Certificate> chain, String authorityPem)
            throws GeneralSecurityException {
        Date now = Date.from(federation.clock.instant());
        X509Certificate authority = Pem.parseCertificates("authority", authorityPem).getFirst();
        authority.checkValidity(now);
        var parameters = new PKIXParameters(Set.of(new TrustAnchor(authority, null)));
        parameters.setRevocationEnabled(false);
        parameters.setDate(now);
        CertPathValidator.getInstance("PKIX")
                .validate(
                        CertificateFactory.getInstance("X.509").generateCertPath(chain),
                        parameters);
    }

    private String primary() {
        return federation.operator.get(Manifests.PROTECTED).orElseThrow().text("status", "primary");
    }
}
