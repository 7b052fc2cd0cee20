package dev.portolan.propagation.apply;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.CustomRun;
import dev.portolan.model.workload.JobOutcome;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The rules that prevent a propagated Job or bare Pod from running twice when it moves between
 * member clusters or has finished. Each assigned member runs a copy of the template, the Job in the
 * control cluster, whose status records where it has finished. Once there are as many results as
 * assigned members, no further copy starts. Pure.
 */
final class JobRunOnceRule {
    private JobRunOnceRule() {}

    /** Returns the reason not to create the Job in this member now, or empty if it may start. */
    static Optional<String> reasonNotToStart(DesiredObject job, ApplyContext context) {
        Set<String> finishedOn = JobOutcome.byMember(job.template().content()).keySet();
        if (JobOutcome.isFinished(job.template())
                || finishedOn.contains(context.member().value())
                || CustomRun.of(job.template().content()).startedIn().contains(context.member())
                || finishedOn.size() >= job.shares().size()) {
            return Optional.of("has finished and does not run again");
        }
        Set<ClusterName> running =
                context.replicaCounts().getOrDefault(job.key(), Map.of()).keySet();
        if (job.key().type().equals(ResourceType.PODS) && running.contains(context.member())) {
            return Optional.of("waits until an earlier Pod of the same name has terminated");
        }
        return running.stream()
                .filter(member ->
                        !job.shares().containsKey(member) && !finishedOn.contains(member.value()))
                .sorted()
                .findFirst()
                .map(member -> "waits until the copy in " + member + " has stopped");
    }

    /**
     * Returns true for a finished copy whose own template exists. It holds the result and the logs.
     */
    static boolean isRetained(ResourceKey key, Document copy, ApplyContext context) {
        return context.desiredState()
                        .templates()
                        .apply(key)
                        .filter(template ->
                                JobOutcome.appliesTo(key.type())
                                        ? JobOutcome.of(copy).isPresent()
                                        : JobOutcome.isFinished(template)
                                                && !runsOn(key, copy, context))
                        .map(TemplateRef::of)
                        .equals(Optional.of(ManagedMetadata.templateOf(key, copy)))
                && !isObsolete(key, copy, context);
    }

    /** A tenant can forge the template's record, and would then run pods outside any quota. */
    private static boolean runsOn(ResourceKey key, Document copy, ApplyContext context) {
        return context.desiredState()
                .customKinds()
                .find(key.type())
                .flatMap(CustomKind::interpreter)
                .flatMap(custom -> ObjectFields.tryRead(copy, custom::isFinished))
                .equals(Optional.of(false));
    }

    /** Returns true for a copy of a deleted Job whose name a new Job has taken. */
    static boolean isObsolete(ResourceKey key, Document copy, ApplyContext context) {
        DesiredObject desired = context.desiredState().byKey().get(key);
        return desired != null && desired.runsOnce() && desired.isNewerThan(copy);
    }
}
