package dev.portolan.cli.join;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

/**
 * Tests the edit with which {@code portolan join} makes a member's CoreDNS forward {@code
 * clusterset.local}. The zone must never get two server blocks, or CoreDNS fails to start. k3s and
 * AKS revert edits to the Corefile, so their import of custom files must be recognised.
 */
class CorefileEditTest {
    private static final String COREFILE =
            ".:5353 {\n    # clusterset.local is not served\n    kubernetes cluster.local\n}\n";

    @Test
    void addsOneBlockOnServerPortAndRestoresOriginalOnRemoval() {
        String edited = forwarding(forwarding(COREFILE, "10.0.0.1:53"), "10.0.0.2:1053");

        assertThat(edited)
                .containsOnlyOnce("clusterset.local:5353 {")
                .contains("forward . 10.0.0.2:1053")
                .doesNotContain("10.0.0.1");
        assertThat(CorefileEdit.servesZoneAlready(edited)).isFalse();
        assertThat(CorefileEdit.withoutBlock(edited)).isEqualTo(COREFILE);
    }

    @Test
    void recognisesAnotherOwnerOfTheZone() {
        assertThat(CorefileEdit.servesZoneAlready(COREFILE + "clusterset.local:53 {\n}")).isTrue();
    }

    @Test
    void recognisesTheImportsOfK3sAndAks() {
        assertThat(CorefileEdit.importsCustomServers(COREFILE)).isFalse();
        assertThat(
                        CorefileEdit.importsCustomServers(
                                COREFILE + "import /etc/coredns/custom/*.server"))
                .isTrue();
        assertThat(CorefileEdit.importsCustomServers(COREFILE + "import custom/*.server")).isTrue();
    }

    private static String forwarding(String corefile, String resolver) {
        return CorefileEdit.withBlock(corefile, CorefileEdit.block(corefile, List.of(resolver)));
    }
}
