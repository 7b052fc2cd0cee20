package dev.portolan.api.kubectl;

import static org.assertj.core.api.Assertions.assertThat;

import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

/**
 * Tests RBAC through kubectl. An administrator binds roles, and then runs commands as each user by
 * impersonation.
 */
@ExtendWith(KubectlExtension.class)
@Tag("slow")
class KubectlRbacIT {
    private static final String AS_VERA = "--as=vera";
    private static final String AS_EDDA = "--as=edda --as-group=editors";
    private static final String AS_ADA = "--as=ada";

    private static final List<String> SETUP_COMMANDS =
            List.of(
                    "create namespace team",
                    "create rolebinding viewers -n team --clusterrole=view --user=vera",
                    "create rolebinding editors -n team --clusterrole=edit --group=editors",
                    "create rolebinding admins -n team --clusterrole=admin --user=ada",
                    "create configmap here -n team --from-literal=a=b",
                    "create secret generic hidden -n team --from-literal=a=b",
                    "create configmap there --from-literal=a=b",
                    "create role one -n team --verb=get --resource=secrets --resource-name=hidden",
                    "create rolebinding one -n team --role=one --serviceaccount=team:robot");

    /** A command, whether it must succeed, and a text that its output must contain. */
    private record CommandCase(String command, boolean succeeds, String expectedOutput) {}

    private static final List<CommandCase> CASES =
            List.of(
                    new CommandCase("get configmaps -n team " + AS_VERA, true, "here"),
                    new CommandCase(
                            "get configmaps " + AS_VERA,
                            false,
                            "configmaps is forbidden: User \"vera\" cannot list resource"
                                    + " \"configmaps\" in API group \"\" in the namespace"
                                    + " \"test-"),
                    new CommandCase(
                            "get secret hidden -n team " + AS_VERA,
                            false,
                            "secrets \"hidden\" is forbidden: User \"vera\" cannot get resource"
                                    + " \"secrets\" in API group \"\" in the namespace \"team\""),
                    new CommandCase(
                            "delete configmap here -n team " + AS_VERA,
                            false,
                            "configmaps \"here\" is forbidden: User \"vera\" cannot delete"),
                    new CommandCase(
                            "get memberclusters " + AS_VERA,
                            false,
                            "memberclusters.portolan.dev is forbidden: User \"vera\" cannot list"
                                    + " resource \"memberclusters\" in API group \"portolan.dev\""
                                    + " at the cluster scope"),
                    new CommandCase("get secret hidden -n team " + AS_EDDA, true, "hidden"),
                    new CommandCase("create configmap new -n team " + AS_EDDA, true, "new created"),
                    new CommandCase(
                            "create deployment web -n team --image=nginx " + AS_EDDA,
                            true,
                            "web created"),
                    new CommandCase(
                            "scale deployment web -n team --replicas=3 " + AS_EDDA, true, "scaled"),
                    new CommandCase(
                            "create role more -n team --verb=get --resource=configmaps " + AS_EDDA,
                            false,
                            "cannot create resource \"roles\""),
                    new CommandCase(
                            "create role more -n team --verb=get --resource=configmaps " + AS_ADA,
                            true,
                            "more created"),
                    new CommandCase(
                            "create role most -n team --verb=* --resource=configmaps " + AS_ADA,
                            false,
                            "attempting to grant RBAC permissions not currently held"),
                    new CommandCase(
                            "create rolebinding all -n team --clusterrole=cluster-admin --user=ada "
                                    + AS_ADA,
                            false,
                            "attempting to grant RBAC permissions not currently held"),
                    new CommandCase(
                            "auth can-i create deployments -n team " + AS_EDDA, true, "yes"),
                    new CommandCase("auth can-i create deployments " + AS_EDDA, false, "no"),
                    new CommandCase("auth can-i --list -n team " + AS_VERA, true, "configmaps"),
                    new CommandCase("auth can-i * *", true, "yes"),
                    new CommandCase(
                            "auth can-i get secret/hidden -n team"
                                    + " --as=system:serviceaccount:team:robot",
                            true,
                            "yes"),
                    new CommandCase(
                            "auth can-i get secrets -n team"
                                    + " --as=system:serviceaccount:team:robot",
                            false,
                            "no"),
                    new CommandCase(
                            "get configmaps --as-group=system:masters",
                            false,
                            "without impersonating a user"),
                    new CommandCase("auth whoami " + AS_EDDA, true, "editors"),
                    new CommandCase("get --raw /api/v1 " + AS_VERA, true, "configmaps"));

    @Test
    void enforcesRolesAsKubernetesDoes(KubectlRunner kubectl) {
        for (String command : SETUP_COMMANDS) {
            KubectlRunner.Result result = kubectl.run(command.split(" "));
            assertThat(result.exitCode()).as("%s: %s", command, result.err()).isZero();
        }
        SoftAssertions softly = new SoftAssertions();
        for (CommandCase commandCase : CASES) {
            KubectlRunner.Result result = kubectl.run(commandCase.command().split(" "));
            softly.assertThat(result.exitCode() == 0)
                    .as("%s succeeds; stderr: %s", commandCase.command(), result.err())
                    .isEqualTo(commandCase.succeeds());
            softly.assertThat(result.out() + result.err())
                    .as(commandCase.command())
                    .contains(commandCase.expectedOutput());
        }
        softly.assertAll();
    }
}
