package dev.portolan.members.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.MessageText;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemediationHintsTest {
    @Test
    void condensingKeepsOtherProblemsAndDropsARefusalThatWasCutOff() {
        String refusal =
                RemediationHints.withHint(
                        403, "User \"x\" cannot list resource \"endpoints\" in API group \"\"");

        assertThat(
                        RemediationHints.condense(
                                MessageText.abbreviate(
                                        "1 pod is pending; " + (refusal + "; ").repeat(20))))
                .containsExactly(
                        "Portolan needs the verbs get, list, watch, create, patch and delete on"
                                + " endpoints",
                        "1 pod is pending");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    403 | roles is forbidden: User "x" cannot list resource | aggregate-to-member: "true"
                    403 | admission webhook "x" denied the request          | exclude the member in the policy
                    500 | failed calling webhook "x"                        | remove its configuration
                    422 | spec.selector: field is immutable                 | create it again
                    403 | is forbidden: exceeded quota                      | exceeded quota
                    """)
    void appendsKnownHintToServerMessage(int code, String message, String expectedSuffix) {
        assertThat(RemediationHints.withHint(code, message))
                .startsWith(message)
                .endsWith(expectedSuffix);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    User "x" cannot list resource "resourcequotas" in API group ""                  | watch, create, patch and delete on resourcequotas;
                    User "x" cannot list resource "roles" in API group "rbac.authorization.k8s.io"  | , and the verb escalate on roles;
                    clusterroles.rbac.authorization.k8s.io "a" is forbidden: RBAC permissions RULES | needs the verb escalate on clusterroles;
                    rolebindings.rbac.authorization.k8s.io "a" is forbidden: RBAC permissions RULES | needs the verb bind on roles and clusterroles;
                    """)
    void namesTheNeededVerbsWithinTheLengthOfAnEvent(String message, String verbs) {
        String hinted =
                RemediationHints.withHint(403, message.replace("RULES", "{rule}\n".repeat(500)));

        assertThat(MessageText.abbreviate(hinted)).contains(verbs, "--operators");
    }
}
