package dev.portolan.members.apply;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.JobOutcome;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The rules that prevent a propagated Job from running twice when it moves between member clusters or has finished. Pure.
 */
final class JobRule {
    private JobRule() {}

    /** Returns the reason not to create the Job in this member now, or empty if it may start. */
    static Optional<String> reasonNotToStart(Intent job, World world) {
        Set<String> finishedOn = JobOutcome.byMember(job.template().content()).keySet();
        if (JobOutcome.isFinished(job.template())
                || finishedOn.contains(world.member().value())
                || finishedOn.size() >= job.shares().size()) {
            return Optional.of("has finished and does not run again");
        }
        return world.copies().getOrDefault(job.key(), Map.of()).keySet().stream()
                .filter(member ->
                        !job.shares().containsKey(member) && !finishedOn.contains(member.value()))
                .sorted()
                .findFirst()
                .map(member -> "waits until the copy in " + member + " has stopped");
    }

    /** Returns true for a finished copy whose template exists. It holds the result and the logs. */
    static boolean isKept(ResourceKey key, Document copy, World world) {
        return key.type().equals(ResourceType.JOBS)
                && JobOutcome.of(copy).isPresent()
                && world.intents().templateExists().test(key)
                && !isObsolete(key, copy, world);
    }

    /** Returns true for a copy of a deleted Job whose name a new Job has taken. */
    static boolean isObsolete(ResourceKey key, Document copy, World world) {
        Intent intent = world.intents().byKey().get(key);
        return key.type().equals(ResourceType.JOBS) && intent != null && intent.isNewerThan(copy);
    }
}
