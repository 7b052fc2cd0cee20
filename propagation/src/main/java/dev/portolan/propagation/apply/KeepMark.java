package dev.portolan.propagation.apply;

import com.google.common.base.Splitter;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.ObjectReferences;
import dev.portolan.model.workload.PodTemplatePaths;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The annotation {@link ManagedMetadata#KEEP_FOR}, with which a copy outlives its template and
 * policy. It lists <i>owners</i>, such as {@code deployments.apps/web}: the copy itself, or the
 * workloads that depend on it. A copy that is no longer placed is released if one of its owners was
 * deleted, and is deleted if they have merely moved away. Pure.
 *
 * <p>The mark is no part of the content digest, so it is no new version of the object.
 */
public final class KeepMark {
    /** Bounds the annotation of an object that many workloads use. */
    static final int MAX_OWNERS = 32;

    /** Stands for the owners that are too many to list, and always counts as deleted. */
    private static final String UNLISTED = "*";

    private static final Pattern OWNER = Pattern.compile("([^./]++)\\.?+([^/]*+)/(.+)");

    private KeepMark() {}

    /** Returns false for the objects that stay without a mark. */
    public static boolean appliesTo(ResourceKey key) {
        return !ManagedMetadata.isShared(key)
                && !key.type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS);
    }

    /** Returns the copy's mark; empty if it has none. */
    public static String of(Document copy) {
        return copy.text("metadata", "annotations", ManagedMetadata.KEEP_FOR);
    }

    /**
     * Returns the mark that a placed copy should have. A deleted owner stays in it, because that
     * owner's released copy may still use the object.
     */
    static String wanted(ResourceKey key, Optional<Document> copy, ApplyContext context) {
        if (!context.controls().uses().containsKey(key)
                && copy.map(KeepMark::of).orElse("").isEmpty()) {
            return "";
        }
        Set<String> owners = new TreeSet<>();
        context.controls().keptFor(key, context.member()).forEach(owner -> owners.add(name(owner)));
        copy.stream()
                .flatMap(KeepMark::owners)
                .filter(owner ->
                        !owners.contains(owner)
                                && (isAbandoned(owner, key, context)
                                        || mayUseInOlderVersion(owner, key, context)))
                .toList()
                .forEach(owners::add);
        return owners.size() > MAX_OWNERS || owners.contains(UNLISTED)
                ? UNLISTED
                : String.join(",", owners);
    }

    /** Returns true if a copy that is no longer placed in the member must be left running. */
    static boolean shouldRelease(ResourceKey key, Document copy, ApplyContext context) {
        Optional<ResourceKey> recorded =
                Removal.find(TemplateRef.named(key), context.desiredState().templates())
                        .map(removal -> removal.keptFor().get(context.member()))
                        .map(TemplateRef::key);
        Stream<ResourceKey> unmarked =
                Stream.concat(
                        context.controls().keptFor(key, context.member()).stream(),
                        recorded.stream());
        List<String> owners = Stream.concat(owners(copy), unmarked.map(KeepMark::name)).toList();
        return !owners.isEmpty()
                && (!context.desiredState().templateExists(key)
                        || owners.stream()
                                .anyMatch(owner ->
                                        isAbandoned(owner, key, context)
                                                || (isPullSecret(key, copy)
                                                        && hasLostServiceAccount(
                                                                owner, key, context))));
    }

    private static boolean isPullSecret(ResourceKey key, Document copy) {
        return key.type().equals(ResourceType.SECRETS)
                && copy.text("type").startsWith("kubernetes.io/docker");
    }

    /**
     * The released copy of a deleted ServiceAccount still names Secrets that no Placement lists.
     */
    private static boolean hasLostServiceAccount(
            String owner, ResourceKey copy, ApplyContext context) {
        return keyOf(owner, copy)
                .filter(context::isPlacedHere)
                .flatMap(context.desiredState().templates())
                .stream()
                .flatMap(workload ->
                        ObjectReferences.inPodSpec(
                                PodTemplatePaths.templateOf(workload.content()).path("spec"),
                                copy.namespace())
                                .stream())
                .anyMatch(key ->
                        key.type().equals(ResourceType.SERVICE_ACCOUNTS)
                                && !context.desiredState().templateExists(key));
    }

    /** Returns true if a mark names an owner for which no Placement asks to keep the copy now. */
    static boolean hasFormerOwners(ResourceKey key, Document copy, ApplyContext context) {
        return owners(copy)
                .anyMatch(owner ->
                        context.controls().keptFor(key, context.member()).stream()
                                .noneMatch(current -> name(current).equals(owner)));
    }

    /** Returns the JSON merge patch that sets the mark, or removes it if it is empty. */
    static Document patch(String mark) {
        return Document.empty()
                .edit(root ->
                        root.withObject("/metadata/annotations")
                                .put(ManagedMetadata.KEEP_FOR, mark.isEmpty() ? null : mark));
    }

    static Document addTo(Document manifest, String mark) {
        return mark.isEmpty()
                ? manifest
                : manifest.edit(root ->
                        root.withObject("/metadata/annotations")
                                .put(ManagedMetadata.KEEP_FOR, mark));
    }

    private static Stream<String> owners(Document copy) {
        return Splitter.on(',').omitEmptyStrings().splitToStream(of(copy)).limit(MAX_OWNERS);
    }

    private static String name(ResourceKey owner) {
        return owner.type() + "/" + owner.name();
    }

    private static boolean isAbandoned(String owner, ResourceKey copy, ApplyContext context) {
        return keyOf(owner, copy).map(context.controls().isAbandoned()::test).orElse(true);
    }

    /** During a staged rollout, a member runs a version whose dependencies no Placement lists. */
    private static boolean mayUseInOlderVersion(
            String owner, ResourceKey copy, ApplyContext context) {
        PropagationControls controls = context.controls();
        return keyOf(owner, copy)
                .filter(key -> controls.keptFor(key, context.member()).contains(key))
                .filter(key ->
                        controls.usesOf(copy).stream().noneMatch(use -> use.workload().equals(key)))
                .isPresent();
    }

    private static Optional<ResourceKey> keyOf(String owner, ResourceKey copy) {
        Matcher parts = OWNER.matcher(owner);
        return parts.matches()
                ? Optional.of(
                        new ResourceKey(
                                new ResourceType(parts.group(2), parts.group(1)),
                                copy.namespace(),
                                parts.group(3)))
                : Optional.empty();
    }
}
