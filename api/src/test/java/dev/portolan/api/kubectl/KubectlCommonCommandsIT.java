package dev.portolan.api.kubectl;

import static org.assertj.core.api.Assertions.assertThat;

import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

/** Table-driven tests of common kubectl commands. Each table runs in order in its own namespace. */
@ExtendWith(KubectlExtension.class)
@Tag("slow")
class KubectlCommonCommandsIT {
    /** A command, whether it must succeed, and a text that its output must contain. */
    private record CommandCase(boolean succeeds, String expectedOutput, List<String> command) {
        static CommandCase prints(String text, String... command) {
            return new CommandCase(true, text, List.of(command));
        }

        static CommandCase failsWith(String text, String... command) {
            return new CommandCase(false, text, List.of(command));
        }

        void check(KubectlRunner kubectl, SoftAssertions softly) {
            KubectlRunner.Result result = kubectl.run(command.toArray(String[]::new));
            softly.assertThat(result.exitCode() == 0)
                    .as("%s succeeds; stderr: %s", command, result.err())
                    .isEqualTo(succeeds);
            softly.assertThat(result.out() + result.err())
                    .as("%s", command)
                    .contains(expectedOutput);
        }
    }

    private static final List<CommandCase> CREATE_COMMANDS =
            List.of(
                    CommandCase.prints(
                            "hello created", "create", "deployment", "hello", "--image=nginx:1.27"),
                    CommandCase.prints(
                            "none created",
                            "create",
                            "deploy",
                            "none",
                            "--image=x",
                            "--replicas=0"),
                    CommandCase.prints(
                            "0", "get", "deploy", "none", "-o", "jsonpath={.spec.replicas}"),
                    CommandCase.prints(
                            "settings created", "create", "cm", "settings", "--from-literal=a=b"),
                    CommandCase.prints(
                            "token created",
                            "create",
                            "secret",
                            "generic",
                            "token",
                            "--from-literal=key=value"),
                    CommandCase.prints(
                            "dmFsdWU=", "get", "secret", "token", "-o", "jsonpath={.data.key}"),
                    CommandCase.prints("robot created", "create", "serviceaccount", "robot"),
                    CommandCase.prints("everyday created", "create", "namespace", "everyday"),
                    CommandCase.prints("once created", "create", "job", "once", "--image=busybox"),
                    CommandCase.prints(
                            "nightly created",
                            "create",
                            "cronjob",
                            "nightly",
                            "--image=busybox",
                            "--schedule=0 3 * * *"),
                    CommandCase.prints(
                            "plain created", "create", "service", "clusterip", "plain", "--tcp=80"),
                    CommandCase.prints(
                            "front created", "create", "ingress", "front", "--rule=a.b/=plain:80"),
                    CommandCase.prints(
                            "reader created",
                            "create",
                            "role",
                            "reader",
                            "--verb=get",
                            "--resource=configmaps"),
                    CommandCase.prints(
                            "readers created",
                            "create",
                            "rolebinding",
                            "readers",
                            "--role=reader",
                            "--user=alice"),
                    CommandCase.prints("few created", "create", "quota", "few", "--hard=pods=3"),
                    CommandCase.prints(
                            "one created",
                            "create",
                            "pdb",
                            "one",
                            "--selector=app=hello",
                            "--min-available=1"),
                    CommandCase.prints("hello exposed", "expose", "deploy", "hello", "--port=80"),
                    CommandCase.prints(
                            "hello autoscaled",
                            "autoscale",
                            "deploy",
                            "hello",
                            "--min=1",
                            "--max=3",
                            "--cpu-percent=50"),
                    CommandCase.failsWith(
                            "already exists",
                            "create",
                            "deployment",
                            "hello",
                            "--image=nginx:1.27"));

    private static final List<CommandCase> UPDATE_COMMANDS =
            List.of(
                    CommandCase.prints("labeled", "label", "deploy", "hello", "tier=edge"),
                    CommandCase.prints("annotated", "annotate", "deploy", "hello", "note=x"),
                    CommandCase.prints(
                            "image updated", "set", "image", "deploy/hello", "nginx=nginx:2"),
                    CommandCase.prints("env updated", "set", "env", "deploy/hello", "A=b"),
                    CommandCase.prints(
                            "resource requirements updated",
                            "set",
                            "resources",
                            "deploy/hello",
                            "--requests=cpu=100m"),
                    CommandCase.prints("restarted", "rollout", "restart", "deploy/hello"),
                    CommandCase.prints("paused", "rollout", "pause", "deploy/hello"),
                    CommandCase.prints("resumed", "rollout", "resume", "deploy/hello"),
                    CommandCase.prints("scaled", "scale", "deploy", "hello", "--replicas=2"),
                    CommandCase.prints(
                            "condition met",
                            "wait",
                            "deploy/hello",
                            "--for=jsonpath={.spec.replicas}=2",
                            "--timeout=10s"),
                    CommandCase.prints(
                            "patched",
                            "patch",
                            "deploy",
                            "hello",
                            "--subresource=status",
                            "--type=merge",
                            "-p",
                            """
                            {"status": {"observedGeneration": 99, "replicas": 2, "updatedReplicas": 2,
                              "readyReplicas": 2, "availableReplicas": 2}}
                            """),
                    CommandCase.prints(
                            "successfully rolled out", "rollout", "status", "deploy/hello"),
                    CommandCase.prints("rolled back", "rollout", "undo", "deploy/hello"));

    private static final List<CommandCase> READ_COMMANDS =
            List.of(
                    CommandCase.prints("yes", "auth", "can-i", "create", "deployments"),
                    CommandCase.prints("*.*", "auth", "can-i", "--list"),
                    CommandCase.prints("operator", "auth", "whoami"),
                    CommandCase.prints("portolan.dev/v1alpha1", "api-versions"),
                    CommandCase.prints("placementpolicies", "api-resources"),
                    CommandCase.prints("is running at https://", "cluster-info"),
                    CommandCase.prints("Server Version: v1.", "version"),
                    CommandCase.prints("hello", "get", "deploy,svc,hpa,ingress,pdb"),
                    CommandCase.prints("Replicas:", "describe", "deploy", "hello"),
                    CommandCase.prints("No resources found", "get", "events"),
                    CommandCase.prints("No events found", "events"),
                    CommandCase.failsWith("Metrics API not available", "top", "nodes"));

    @Test
    void supportsCreateCommands(KubectlRunner kubectl) {
        checkAll(kubectl, CREATE_COMMANDS);
    }

    @Test
    void supportsUpdateCommands(KubectlRunner kubectl) {
        kubectl.run("create", "deployment", "hello", "--image=nginx:1.27").assertSuccess();
        checkAll(kubectl, UPDATE_COMMANDS);
    }

    @Test
    void supportsReadCommands(KubectlRunner kubectl) {
        kubectl.run("create", "deployment", "hello", "--image=nginx:1.27").assertSuccess();
        checkAll(kubectl, READ_COMMANDS);
    }

    @Test
    void supportsDiffAndReplace(KubectlRunner kubectl) {
        String file = kubectl.writeFile("diffed.yaml", KubectlManifests.DEPLOYMENT);
        kubectl.run("create", "-f", file).assertSuccess();
        assertThat(kubectl.run("diff", "-f", file).assertSuccess()).isEmpty();
        String changed =
                kubectl.writeFile(
                        "changed.yaml",
                        KubectlManifests.DEPLOYMENT.replace("replicas: 2", "replicas: 5"));
        KubectlRunner.Result diff = kubectl.run("diff", "-f", changed);
        assertThat(diff.exitCode()).isEqualTo(1);
        assertThat(diff.out()).contains("-  replicas: 2", "+  replicas: 5");
        assertThat(kubectl.run("replace", "-f", changed).assertSuccess()).contains("replaced");
        assertThat(kubectl.run("delete", "-f", changed).assertSuccess()).contains("deleted");
    }

    private static void checkAll(KubectlRunner kubectl, List<CommandCase> cases) {
        SoftAssertions softly = new SoftAssertions();
        cases.forEach(commandCase -> commandCase.check(kubectl, softly));
        softly.assertAll();
    }
}
