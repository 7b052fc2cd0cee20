package dev.portolan.members.apply;

import dev.portolan.members.FederationUid;
import dev.portolan.members.Marks;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Compares the desired state with a member cluster's objects, and plans the applies and deletes. Deterministic; not thread-safe.
 */
final class ApplyPlanner {
    private final FederationUid federation;
    private final BodyCache bodies;

    ApplyPlanner(FederationUid federation) {
        this.federation = federation;
        this.bodies = new BodyCache(federation);
    }

    /**
 * Plans one pass.
 * @param settled for each object, the field paths that the member's API server changed when it was applied; they do not count as drift
 */
    ApplyPlan plan(World world, Map<ResourceKey, Set<String>> settled) {
        bodies.startPass();
        Input input = new Input(world, settled, new HashMap<>());
        Set<Namespace> used = new HashSet<>();
        List<ApplyPlan.Apply> applies = new ArrayList<>();
        List<ResourceKey> deletes = new ArrayList<>();
        Map<ResourceKey, String> waiting = new HashMap<>();
        Set<Namespace> leaving = new HashSet<>();
        new TreeMap<>(input.world().intents().byKey())
                .forEach(
                        settingAside(
                                world,
                                waiting,
                                (key, intent) -> {
                                    int replicas =
                                            intent.isWorkload()
                                                    ? MoveRule.replicas(
                                                            intent,
                                                            input.world().member(),
                                                            input.world()
                                                                    .copies()
                                                                    .getOrDefault(key, Map.of()))
                                                    : 0;
                                    boolean wanted =
                                            intent.shares().containsKey(input.world().member());
                                    Document present = input.world().present().get(key);
                                    if (present != null
                                            && JobRule.isObsolete(key, present, world)) {
                                        deletes.add(key);
                                        waiting.put(
                                                key, "replaces an earlier Job of the same name");
                                    } else if (wanted) {
                                        used.add(key.namespace());
                                        sendOrWait(
                                                input, intent, replicas, present, applies, waiting);
                                    } else if (present != null
                                            && replicas > 0
                                            && !key.type().equals(ResourceType.JOBS)) {
                                        leaving.add(key.namespace());
                                        waiting.put(
                                                key,
                                                "will be removed when its replicas in other members are ready");
                                        difference(input, intent, replicas, present)
                                                .ifPresent(applies::add);
                                    }
                                }));
        used.forEach(namespace -> namespace(input, namespace).ifPresent(applies::add));
        input.world()
                .derived()
                .forEach((key, body) ->
                        difference(input, key, body, input.world().present().get(key))
                                .ifPresent(applies::add));
        for (ResourceKey key : input.world().present().keySet()) {
            Intent intent = input.world().intents().byKey().get(key);
            boolean wanted = intent != null && intent.shares().containsKey(input.world().member());
            if (wanted || waiting.containsKey(key) || input.world().derived().containsKey(key)) {
                continue;
            }
            if (world.intents().holds().unreadable().contains(key.namespace())) {
                waiting.put(key, NamespaceHolds.UNREADABLE);
                continue;
            }
            Document copy = world.present().get(key);
            if (copy != null && ClaimRetention.forbidsDelete(key, copy, world)) {
                waiting.put(key, ClaimRetention.REASON);
                stop(key, copy).ifPresent(applies::add);
                continue;
            }
            orphan(input, key, leaving)
                    .ifPresentOrElse(reason -> waiting.put(key, reason), () -> deletes.add(key));
        }
        applies.sort(
                Comparator.comparing((ApplyPlan.Apply apply) -> Tier.of(apply.key().type()))
                        .thenComparing(ApplyPlan.Apply::key));
        deletes.sort(
                Comparator.comparing((ResourceKey key) -> Tier.of(key.type()))
                        .thenComparing(Comparator.naturalOrder())
                        .reversed());
        return new ApplyPlan(applies, deletes, waiting, input.baselines());
    }

    /**
 * Wraps the planning of one object so that a failure or an oversized namespace only marks it as waiting. Its copy stays, and its Placement shows the reason.
 */
    private static BiConsumer<ResourceKey, Intent> settingAside(
            World world,
            Map<ResourceKey, String> waiting,
            BiConsumer<ResourceKey, Intent> planning) {
        return (key, intent) -> {
            if (world.intents().holds().oversized().contains(key.namespace())) {
                waiting.put(key, NamespaceHolds.OVERSIZED);
                return;
            }
            try {
                planning.accept(key, intent);
            } catch (RuntimeException e) {
                waiting.put(key, "is set aside: " + e);
            }
        };
    }

    private record Input(
            World world,
            Map<ResourceKey, Set<String>> settled,
            Map<ResourceKey, Set<String>> baselines) {}

    /**
 * Plans the Namespace of propagated objects, if it has labels or annotations to add or remove.
 */
    private Optional<ApplyPlan.Apply> namespace(Input input, Namespace namespace) {
        World world = input.world();
        StoredObject template = world.intents().namespaces().get(namespace);
        if (template == null) {
            return Optional.empty();
        }
        Intent placed = world.intents().byKey().get(template.key());
        Document present = world.present().get(template.key());
        if ((placed != null && placed.shares().containsKey(world.member()))
                || (present == null && TemplateBody.isBareNamespace(template.content()))) {
            return Optional.empty();
        }
        return difference(input, new Intent(template, 0, Map.of()), 0, present);
    }

    private Optional<ApplyPlan.Apply> stop(ResourceKey key, Document copy) {
        if (ClaimRetention.isStopped(copy)) {
            return Optional.empty();
        }
        Document body = ClaimRetention.stopped(copy, federation);
        return Optional.of(
                new ApplyPlan.Apply(key, body, ClaimRetention.REASON, Optional.of(copy), false));
    }

    private void sendOrWait(
            Input input,
            Intent intent,
            int replicas,
            @Nullable Document present,
            List<ApplyPlan.Apply> applies,
            Map<ResourceKey, String> waiting) {
        ResourceKey key = intent.key();
        MemberFacts facts = input.world().facts();
        if (!facts.synced().contains(key.type()) && !facts.unwatchable().containsKey(key.type())) {
            waiting.put(key, "waits for the initial list of " + key.type() + " from the member");
            return;
        }
        if (present == null && key.type().equals(ResourceType.JOBS)) {
            JobRule.reasonNotToStart(intent, input.world())
                    .ifPresentOrElse(
                            reason -> waiting.put(key, reason),
                            () ->
                                    difference(input, intent, replicas, null)
                                            .ifPresent(applies::add));
            return;
        }
        Optional<ClusterName> before =
                MoveRule.waitsFor(
                        intent,
                        input.world().member(),
                        input.world().copies().getOrDefault(key, Map.of()));
        if (before.isPresent() && (present == null || ClaimRetention.isStopped(present))) {
            waiting.put(
                    key,
                    "waits until the copy in "
                            + before.get()
                            + " has stopped, since it writes to volumes");
            return;
        }
        Optional<Revision> later =
                present == null
                        ? Optional.empty()
                        : Marks.revision(present)
                                .filter(there -> there.isAfter(intent.template().revision()));
        if (later.isPresent()) {
            waiting.put(
                    key,
                    "the member has revision " + later.get() + ", which is newer than " + intent.template().revision());
            return;
        }
        difference(input, intent, replicas, present).ifPresent(applies::add);
    }

    private Optional<ApplyPlan.Apply> difference(
            Input input, Intent intent, int replicas, @Nullable Document present) {
        World world = input.world();
        // Render an autoscaled workload with its assigned replicas, so that autoscaling changes no
        // digest and causes no apply.
        int sent =
                world.facts().autoscalers().containsKey(intent.key())
                        ? intent.shares().getOrDefault(world.member(), replicas)
                        : replicas;
        return difference(
                input, intent.key(), bodies.body(intent, world.storageClasses(), sent), present);
    }

    private static Optional<ApplyPlan.Apply> difference(
            Input input, ResourceKey key, Document body, @Nullable Document present) {
        boolean autoscaled =
                input.world().facts().autoscalers().containsKey(key)
                        && body.at("spec", "replicas").asInt() > 0;
        Optional<String> reason =
                present == null
                        ? Optional.of("new")
                        : change(input, key, body, present, autoscaled);
        return reason.map(why ->
                new ApplyPlan.Apply(key, body, why, Optional.ofNullable(present), autoscaled));
    }

    private static Optional<String> change(
            Input input, ResourceKey key, Document body, Document present, boolean autoscaled) {
        if (!Marks.content(present).equals(Marks.content(body))) {
            return Optional.of("changed");
        }
        Set<String> drift = Drift.paths(body, present);
        Set<String> settled = input.settled().get(key);
        if (settled != null) {
            drift.removeAll(settled);
        } else if (!drift.isEmpty()) {
            Set<String> baseline = Drift.droppedZeros(body, present);
            input.baselines().put(key, baseline);
            drift.removeAll(baseline);
        }
        if (autoscaled) {
            drift.remove(Drift.REPLICAS);
        }
        return drift.isEmpty()
                ? Optional.empty()
                : Optional.of("was changed in the member at " + String.join(", ", drift));
    }

    /**
 * Returns the reason to keep an object that is no longer placed on this member, or empty to delete it.
 */
    private static Optional<String> orphan(Input input, ResourceKey key, Set<Namespace> leaving) {
        if (Marks.isShared(key)) {
            return Optional.of("is not deleted, because other users of the member may depend on it");
        }
        Document present = input.world().present().get(key);
        if (present != null && Marks.isImport(present)) {
            return Optional
                    .empty(); // a stale EndpointSlice would send traffic to pods that are gone
        }
        if (present != null && JobRule.isKept(key, present, input.world())) {
            return Optional.of("has finished and stays until the Job is deleted");
        }
        if (key.type().equals(ResourceType.VOLUME_CLAIMS)
                && input.world().intents().templateExists().test(key)) {
            return Optional.of("keeps its data until the claim is deleted from the federation");
        }
        if (!Intent.isWorkload(key.type()) && leaving.contains(key.namespace())) {
            return Optional.of("is kept until the workloads of its namespace have moved");
        }
        return Optional.empty();
    }
}
