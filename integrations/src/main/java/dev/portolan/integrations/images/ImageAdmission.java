package dev.portolan.integrations.images;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Stopwatch;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.admission.dynamic.AdmissionPlugin;
import dev.portolan.api.admission.match.AdmissionContext;
import dev.portolan.api.admission.match.AdmissionRequest;
import dev.portolan.api.flow.RequestCost;
import dev.portolan.api.outbound.OutboundHttp;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.AuditAnnotations;
import dev.portolan.api.protocol.ResponseWarnings;
import dev.portolan.api.schema.KindLookup;
import dev.portolan.model.net.ImageReference;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.policy.ImagePolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.RolloutHistory;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Applies the ImagePolicies to a write. Only an image that is new to the object needs the registry,
 * so scaling, other edits and failovers go on without it. Thread-safe.
 */
public final class ImageAdmission implements AdmissionPlugin {
    private static final int MAX_NEW_IMAGES = 32;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final AdmissionContext context;
    private final ImageVerifier verifier;

    public ImageAdmission(ResourceStore store, KindLookup kinds, InstantSource clock) {
        context = new AdmissionContext(store, kinds, RbacAuthorizer.backedBy(store));
        verifier = new ImageVerifier(store, clock);
    }

    @Override
    public Optional<ObjectNode> admit(AdmissionRequest request) {
        if (request.key().type().equals(ResourceType.IMAGE_POLICIES)) {
            warningAbout(request.object().get()).ifPresent(ResponseWarnings::add);
        }
        List<ImagePolicy> policies = policiesOf(request.key().namespace());
        // The patches of Portolan's own policies count through the copies that they make.
        if (policies.isEmpty()
                || request.subresource().equals("status")
                || ResourceType.isPortolanGroup(request.kind().group())
                || !(request.object().get() instanceof ObjectNode object)) {
            return Optional.empty();
        }
        Set<String> admitted = admittedImages(request);
        Set<String> written =
                isTrial(request)
                        ? newContent(object, admitted, enforced(policies))
                        : Sets.difference(ImageField.imagesIn(object), admitted);
        // A tag keeps its digest, so applying a manifest again changes nothing.
        Map<String, String> pinned = new HashMap<>();
        admitted.forEach(image -> pinned.putIfAbsent(image.replaceFirst("@.*", ""), image));
        pinned.keySet().retainAll(written);
        List<String> added = List.copyOf(Sets.difference(written, pinned.keySet()));
        inEachMode(
                policies,
                (mode, inMode) -> {
                    Map<String, String> approved = verify(added, inMode);
                    if (mode == ImagePolicy.Mode.Enforce) {
                        pinned.putAll(approved);
                    }
                });
        ObjectNode changed = object.deepCopy();
        ImageField.in(changed)
                .forEach(field -> field.set(pinned.getOrDefault(field.image(), field.image())));
        return changed.equals(object) ? Optional.empty() : Optional.of(changed);
    }

    /** Returns the warning for the new state of a policy, which is a null node after a deletion. */
    private Optional<String> warningAbout(JsonNode written) {
        if (!(written instanceof ObjectNode object)) {
            return Optional.of(
                    "without an ImagePolicy, the next apply removes a workload's digests and"
                            + " restarts its pods; mode: Report keeps them");
        }
        List<StoredObject> namespaces =
                context.store().listLocal(ResourceType.NAMESPACES, Namespace.NONE);
        return ObjectFields.tryRead(Document.copyOf(object), ImagePolicy::read)
                .map(policy -> policy.spec().namespaceSelector())
                .filter(selector ->
                        namespaces.stream()
                                .noneMatch(namespace ->
                                        selector.matches(namespace.content().labels())))
                .map(selector ->
                        "spec.namespaceSelector selects no namespace yet: " + selector.display());
    }

    /** KubeFed's admission tries each copy of a stored template as a creation. */
    private static boolean isTrial(AdmissionRequest request) {
        return request.dryRun() && request.operation() == AdmissionRequest.Operation.CREATE;
    }

    /**
     * Returns the images of the stored object. Those of a past revision are new once it becomes a
     * workload.
     */
    private Set<String> admittedImages(AdmissionRequest request) {
        JsonNode stored =
                isTrial(request)
                        ? context.store()
                                .getLocal(request.key())
                                .map(found -> found.content().node())
                                .orElseGet(request.oldObject())
                        : request.oldObject().get();
        JsonNode label = stored.at("/metadata/labels").path(RolloutHistory.LABEL);
        return label.equals(
                        request.object().get().at("/metadata/labels").path(RolloutHistory.LABEL))
                ? ImageField.imagesIn(stored)
                : Set.of();
    }

    @Override
    public void validateChangedCopy(
            Document template, Supplier<Optional<AdmissionPlugin.Copy>> previous, Document copy) {
        inEachMode(
                policiesOf(template.namespace()),
                (_, policies) ->
                        requireSameContent(
                                allowedAfter(previous.get(), template, policies), copy, policies));
    }

    /**
     * A copy keeps its images, unless the write pins new ones, after which {@link #validateCopy}
     * would deny them.
     */
    private static Set<String> allowedAfter(
            Optional<AdmissionPlugin.Copy> previous,
            Document template,
            List<ImagePolicy> policies) {
        Set<String> images = ImageField.imagesIn(template.node());
        previous.filter(old ->
                        images.equals(ImageField.imagesIn(old.template().node()))
                                || !arePinned(images, policies))
                .ifPresent(old -> images.addAll(ImageField.imagesIn(old.content().node())));
        return images;
    }

    /** An unpinned template is older than the policies, and must still be able to fail over. */
    @Override
    public void validateCopy(Document template, Document copy) {
        inEachMode(
                policiesOf(template.namespace()),
                (_, policies) -> {
                    Set<String> admitted = ImageField.imagesIn(template.node());
                    if (arePinned(admitted, policies)) {
                        requireSameContent(admitted, copy, policies);
                    }
                });
    }

    private static boolean arePinned(Set<String> images, List<ImagePolicy> policies) {
        return images.stream()
                .allMatch(image -> digestOf(image).isPresent() || isExempt(image, policies));
    }

    private static void requireSameContent(
            Set<String> admitted, Document copy, List<ImagePolicy> policies) {
        for (String image : newContent(copy.node(), admitted, policies)) {
            if (!isExempt(image, policies)) {
                throw denial(
                        "under ImagePolicy "
                                + ImageVerifier.namesOf(policies)
                                + ", every member runs the template's digests, and "
                                + image
                                + " has none of them; override only the registry or repository of a"
                                + " pinned image, or have this one exempted");
            }
        }
    }

    /**
     * Returns an object's images beyond the admitted ones. A digest names the same content in any
     * mirror, but that of an exempt image was never checked.
     */
    private static Set<String> newContent(
            JsonNode object, Set<String> admitted, List<ImagePolicy> policies) {
        Set<String> digests =
                admitted.stream()
                        .filter(image -> !isExempt(image, policies))
                        .flatMap(image -> digestOf(image).stream())
                        .collect(Collectors.toSet());
        Set<String> images = ImageField.imagesIn(object);
        images.removeIf(image ->
                admitted.contains(image) || digestOf(image).filter(digests::contains).isPresent());
        return images;
    }

    private static Optional<String> digestOf(String image) {
        return ImageReference.parse(image).flatMap(ImageReference::digest);
    }

    private static boolean isExempt(String text, List<ImagePolicy> policies) {
        ImageReference image = ImageReference.parse(text).orElse(null);
        return image != null
                && policies.stream().anyMatch(policy -> policy.lists(image))
                && policies.stream().noneMatch(policy -> policy.checks(image));
    }

    /**
     * Checks with the enforced policies. If some only report, it then warns of what all together
     * would deny.
     */
    private static void inEachMode(
            List<ImagePolicy> policies, BiConsumer<ImagePolicy.Mode, List<ImagePolicy>> check) {
        List<ImagePolicy> enforced = enforced(policies);
        if (!enforced.isEmpty()) {
            check.accept(ImagePolicy.Mode.Enforce, enforced);
        }
        if (enforced.size() < policies.size()) {
            try {
                check.accept(ImagePolicy.Mode.Report, policies);
            } catch (ApiException e) {
                ResponseWarnings.add("the mode Enforce would deny this: " + e.status().message());
                AuditAnnotations.add("images.portolan.dev/violation", e.status().message());
            }
        }
    }

    private static List<ImagePolicy> enforced(List<ImagePolicy> policies) {
        return policies.stream()
                .filter(policy -> policy.spec().mode() == ImagePolicy.Mode.Enforce)
                .toList();
    }

    /** Returns the form in which each image is stored. */
    private Map<String, String> verify(List<String> images, List<ImagePolicy> policies) {
        if (images.size() > MAX_NEW_IMAGES) {
            throw denial(
                    "under an ImagePolicy, one write may add at most "
                            + MAX_NEW_IMAGES
                            + " images");
        }
        Semaphore turn = RequestCost.sharedSlotTurn();
        // One deadline covers all requests, so the checks get a thread that can be interrupted.
        Map<String, FutureTask<ImageVerifier.Verdict>> checks =
                Maps.toMap(
                        images,
                        image -> new FutureTask<>(() -> verifier.verify(image, policies, turn)));
        Thread.startVirtualThread(() -> checks.values().forEach(FutureTask::run));
        var elapsed = Stopwatch.createStarted();
        try {
            return Map.copyOf(
                    Maps.transformEntries(
                            checks,
                            (image, check) ->
                                    approved(
                                            image,
                                            policies,
                                            check,
                                            TIMEOUT.minusSeconds(elapsed.elapsed().toSeconds()))));
        } finally {
            checks.values().forEach(check -> check.cancel(true));
        }
    }

    private static String approved(
            String image,
            List<ImagePolicy> policies,
            Future<ImageVerifier.Verdict> check,
            Duration timeout) {
        try {
            return switch (OutboundHttp.waitFor(check, timeout)) {
                case ImageVerifier.Approved(String pinned) -> pinned;
                case ImageVerifier.Denied(String reason) ->
                        throw denial("image " + image + " " + reason);
            };
        } catch (IOException e) {
            throw new ApiException(
                    503,
                    "ServiceUnavailable",
                    "image "
                            + image
                            + " cannot be checked in its registry: "
                            + e.getMessage()
                            + "; try again, or correct ImagePolicy "
                            + ImageVerifier.namesOf(policies));
        }
    }

    private List<ImagePolicy> policiesOf(Namespace namespace) {
        List<StoredObject> policies =
                context.store().listLocal(ResourceType.IMAGE_POLICIES, Namespace.NONE);
        if (policies.isEmpty() || namespace.isNone()) {
            return List.of();
        }
        Map<String, String> labels = context.labelsOf(namespace);
        return policies.stream()
                .map(stored -> ImagePolicy.read(stored.content()))
                .filter(policy -> policy.spec().namespaceSelector().matches(labels))
                .toList();
    }

    private static ApiException denial(String message) {
        return new ApiException(403, "Forbidden", MessageText.abbreviate(message));
    }
}
