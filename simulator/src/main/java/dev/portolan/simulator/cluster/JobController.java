package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.List;

/**
 * The simulated Job controller: runs up to {@code parallelism} pods until {@code completions} have
 * succeeded.
 */
final class JobController implements SimulatedController {
    @Override
    public void reconcileAll(ControllerPass pass) {
        for (StoredObject job : pass.live(ResourceType.JOBS)) {
            if (!isFinished(job)) {
                reconcile(job, pass);
            }
        }
    }

    private static boolean isFinished(StoredObject job) {
        return ObjectFields.conditionStatus(job.content(), "Complete").equals("True");
    }

    private static void reconcile(StoredObject job, ControllerPass pass) {
        List<StoredObject> pods = pass.snapshot().controlledBy(job, ResourceType.PODS);
        int parallelism = job.content().at("spec", "parallelism").asInt(1);
        int completions = job.content().at("spec", "completions").asInt(parallelism);
        boolean suspended = job.content().at("spec", "suspend").asBoolean();
        int succeeded =
                (int) pods.stream().filter(pod -> PodFields.phase(pod).equals("Succeeded")).count();
        List<StoredObject> active = pods.stream().filter(PodFields::isActive).toList();
        int desiredActive = suspended ? 0 : Math.min(parallelism, completions - succeeded);
        for (int i = active.size(); i < Math.min(desiredActive, WorkloadCounts.MAX_PODS); i++) {
            String name = ControllerWrites.generateName(job, pass.now().toString() + i);
            ObjectNode pod = ControllerWrites.podFromTemplate(job, name, pass.now());
            pod.withObject("/metadata/labels")
                    .put("batch.kubernetes.io/job-name", job.key().name())
                    .put("job-name", job.key().name());
            pass.create(ResourceType.PODS, pod);
        }
        active.stream()
                .limit(Math.max(0, active.size() - Math.max(0, desiredActive)))
                .forEach(pass::delete);
        boolean complete = succeeded >= completions;
        pass.updateStatus(
                job,
                status -> {
                    if (!suspended && !status.has("startTime")) {
                        status.put("startTime", ControllerWrites.timestamp(pass.now()));
                    }
                    status.put("active", complete ? 0 : Math.max(0, desiredActive));
                    status.put("ready", (int) active.stream().filter(PodFields::isReady).count());
                    status.put("succeeded", succeeded);
                    if (complete) {
                        status.put("completionTime", ControllerWrites.timestamp(pass.now()));
                        PodFields.setCondition(
                                status, "Complete", true, "CompletionsReached", "", pass.now());
                    }
                });
    }
}
