package dev.portolan.api.kubectl;

import static org.assertj.core.api.Assertions.assertThat;

import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

/**
 * Tests RBAC through kubectl. An administrator binds roles, and then runs commands as each user by impersonation.
 */
@ExtendWith(WithKubectl.class)
class RolesIT {
    private static final String AS_VERA = "--as=vera";
    private static final String AS_EDDA = "--as=edda --as-group=editors";
    private static final String AS_ADA = "--as=ada";

    private static final List<String> SET_UP =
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

    /**
 * A command, whether it must succeed, and a text that its output must contain.
 */
    private record Row(String command, boolean succeeds, String says) {}

    private static final List<Row> MET =
            List.of(
                    new Row("get configmaps -n team " + AS_VERA, true, "here"),
                    new Row(
                            "get configmaps " + AS_VERA,
                            false,
                            "configmaps is forbidden: User \"vera\" cannot list resource"
                                    + " \"configmaps\" in API group \"\" in the namespace"
                                    + " \"test-"),
                    new Row(
                            "get secret hidden -n team " + AS_VERA,
                            false,
                            "secrets \"hidden\" is forbidden: User \"vera\" cannot get resource"
                                    + " \"secrets\" in API group \"\" in the namespace \"team\""),
                    new Row(
                            "delete configmap here -n team " + AS_VERA,
                            false,
                            "configmaps \"here\" is forbidden: User \"vera\" cannot delete"),
                    new Row(
                            "get memberclusters " + AS_VERA,
                            false,
                            "memberclusters.portolan.dev is forbidden: User \"vera\" cannot list"
                                    + " resource \"memberclusters\" in API group \"portolan.dev\""
                                    + " at the cluster scope"),
                    new Row("get secret hidden -n team " + AS_EDDA, true, "hidden"),
                    new Row("create configmap new -n team " + AS_EDDA, true, "new created"),
                    new Row(
                            "create deployment web -n team --image=nginx " + AS_EDDA,
                            true,
                            "web created"),
                    new Row("scale deployment web -n team --replicas=3 " + AS_EDDA, true, "scaled"),
                    new Row(
                            "create role more -n team --verb=get --resource=configmaps " + AS_EDDA,
                            false,
                            "cannot create resource \"roles\""),
                    new Row(
                            "create role more -n team --verb=get --resource=configmaps " + AS_ADA,
                            true,
                            "more created"),
                    new Row(
                            "create role most -n team --verb=* --resource=configmaps " + AS_ADA,
                            false,
                            "attempting to grant RBAC permissions not currently held"),
                    new Row(
                            "create rolebinding all -n team --clusterrole=cluster-admin --user=ada "
                                    + AS_ADA,
                            false,
                            "attempting to grant RBAC permissions not currently held"),
                    new Row("auth can-i create deployments -n team " + AS_EDDA, true, "yes"),
                    new Row("auth can-i create deployments " + AS_EDDA, false, "no"),
                    new Row("auth can-i --list -n team " + AS_VERA, true, "configmaps"),
                    new Row("auth can-i * *", true, "yes"),
                    new Row(
                            "auth can-i get secret/hidden -n team"
                                    + " --as=system:serviceaccount:team:robot",
                            true,
                            "yes"),
                    new Row(
                            "auth can-i get secrets -n team"
                                    + " --as=system:serviceaccount:team:robot",
                            false,
                            "no"),
                    new Row(
                            "get configmaps --as-group=system:masters",
                            false,
                            "without impersonating a user"),
                    new Row("auth whoami " + AS_EDDA, true, "editors"),
                    new Row("get --raw /api/v1 " + AS_VERA, true, "configmaps"));

    @Test
    void rolesHoldAsInKubernetes(Kubectl kubectl) {
        for (String command : SET_UP) {
            Kubectl.Run run = kubectl.run(command.split(" "));
            assertThat(run.exit()).as("%s: %s", command, run.err()).isZero();
        }
        SoftAssertions softly = new SoftAssertions();
        for (Row row : MET) {
            Kubectl.Run run = kubectl.run(row.command().split(" "));
            softly.assertThat(run.exit() == 0)
                    .as("%s succeeds; stderr: %s", row.command(), run.err())
                    .isEqualTo(row.succeeds());
            softly.assertThat(run.out() + run.err()).as(row.command()).contains(row.says());
        }
        softly.assertAll();
    }
}
