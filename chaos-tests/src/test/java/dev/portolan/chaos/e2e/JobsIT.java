package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

/**
 * Tests that a Job runs exactly once in real member clusters, and that its status is reported back.
 */
@EndToEnd
@Tag("long")
class JobsIT {
    private final TestNamespace namespace;
    private final LabKubectl control;
    private final LabKubectl alpha;

    JobsIT(LabFederation federation) {
        namespace = TestNamespace.create(federation, "jobs");
        control = namespace.control();
        alpha = namespace.member("alpha");
    }

    @AfterAll
    void deleteNamespace() {
        namespace.delete();
    }

    @BeforeEach
    void divideOverTwoMembers() {
        placeOn("alpha, beta");
    }

    @Test
    void aJobWithATtlRunsOnceAndDisappears() {
        control.apply(job("brief", "ttlSecondsAfterFinished: 1", "true"));
        control.run("wait", "job/brief", "--for=delete", "--timeout=2m");
        eventually(() ->
                assertThat(namespace.inMembers("get", "job/brief", "--ignore-not-found"))
                        .isEmpty());
        assertThat(podsCreatedBy("brief")).hasSize(1);
    }

    @Test
    void eachIndexRunsOnceWhateverHappensToThePolicy() {
        control.apply(
                job(
                        "indexed",
                        "completionMode: Indexed, completions: 4, parallelism: 4",
                        "sleep 3"));
        control.run("wait", "job/indexed", "--for=jsonpath={.status.startTime}");
        placeOn("gamma");
        awaitComplete("indexed");
        assertThat(control.field("job/indexed", "{.status.succeeded} {.status.completedIndexes}"))
                .isEqualTo("4 0-3");

        control.run("delete", "placementpolicy/jobs");
        placeOn("gamma");
        runAnotherJob("after-policy");
        assertThat(podsCreatedBy("indexed")).hasSize(4);
    }

    @Test
    void failedJobReportsItsReasonAndCanBeRecreated() {
        placeOn("alpha");
        control.apply(job("retry", "backoffLimit: 0", "false"));
        control.run("wait", "job/retry", "--for=condition=failed", "--timeout=2m");
        assertThat(control.field("job/retry", "{.status.conditions[0].reason}"))
                .isEqualTo("BackoffLimitExceeded");
        control.run("delete", "job/retry");
        runAnotherJob("retry");
    }

    @Test
    void aJobRunsOnceThroughADrainARestartAndTheLossOfItsCopy(LabFederation federation) {
        placeOn("alpha");
        control.apply(job("once", "backoffLimit: 0", "sleep 30"));
        control.run("wait", "job/once", "--for=jsonpath={.status.ready}=1", "--timeout=2m");
        placeOn("alpha, beta");
        try {
            assertThat(federation.portolan("drain", "alpha", "--timeout=5").out())
                    .contains("job/once");
            federation.lab("restart");
            awaitComplete("once");
        } finally {
            federation.portolan("drain", "--undo", "alpha").success();
        }
        alpha.run("delete", "job/once");
        federation.lab("restart");
        runAnotherJob("after-restart");
        assertThat(podsCreatedBy("once")).hasSize(1);
    }

    @Test
    void aCronJobRunsInOneMemberAndShowsItsLastSuccess() {
        namespace.createCronJob("tick", "true");
        control.run(
                "wait",
                "cronjob/tick",
                "--for=jsonpath={.status.lastSuccessfulTime}",
                "--timeout=3m");
        assertThat(namespace.inMembers("get", "cronjobs", "-o=name")).hasSize(1);
        control.run("delete", "cronjob/tick");
    }

    private void placeOn(String members) {
        namespace.applyPolicy(
                "jobs",
                "clusterAffinity: {clusterNames: [%s]}, replicas: {mode: Divide, division: Even}"
                        .formatted(members),
                "batch/v1 Job",
                "batch/v1 CronJob");
    }

    /**
     * Runs a new Job to completion as a barrier: by then, a duplicate run of an earlier Job would
     * have started.
     */
    private void runAnotherJob(String name) {
        control.apply(job(name, "backoffLimit: 0", "true"));
        awaitComplete(name);
    }

    private void awaitComplete(String name) {
        control.run("wait", "job/" + name, "--for=condition=complete", "--timeout=2m");
    }

    /** Returns one event per pod that a Job created. Events outlive the Job and its pods. */
    private List<String> podsCreatedBy(String job) {
        return namespace.inMembers(
                "get",
                "events",
                "-o=name",
                "--field-selector=reason=SuccessfulCreate,involvedObject.name=" + job);
    }

    private static String job(String name, String fields, String script) {
        return """
        apiVersion: batch/v1
        kind: Job
        metadata: {name: %s}
        spec: {%s, template: {spec: {restartPolicy: Never,
          containers: [{name: main, image: "busybox:1", command: [sh, -c, "%s"]}]}}}
        """
                .formatted(name, fields, script);
    }
}
