package dev.portolan.integrations.images;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;

import dev.portolan.model.net.ImageReference;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.policy.ImagePolicy;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceStore;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * Resolves an image's tag, and checks the digest against ImagePolicies. Thread-safe; calls block.
 */
final class ImageVerifier {
    private static final int MAX_REGISTRIES = 64;

    sealed interface Verdict {}

    /** An allowed image, with its digest unless it is exempt. */
    record Approved(String image) implements Verdict {}

    /** A denial, as the predicate of a sentence about the image. */
    record Denied(String reason) implements Verdict {}

    private final ResourceStore store;
    private final InstantSource clock;
    private final LoadingCache<RegistryClient.Access, ImageRegistry> registries =
            CacheBuilder.newBuilder()
                    .maximumSize(MAX_REGISTRIES)
                    .build(CacheLoader.from(ImageRegistry::new));

    ImageVerifier(ResourceStore store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
    }

    /** Calls only a registry that a policy lists. Throws if that registry fails. */
    Verdict verify(String text, List<ImagePolicy> policies, Semaphore turn)
            throws IOException, InterruptedException {
        ImageReference image =
                ImageReference.parse(text)
                        .filter(found -> found.digest().stream().allMatch(ImageRegistry::isDigest))
                        .orElse(null);
        if (image == null) {
            return new Denied("is not of the form [HOST/]PATH[:TAG][@sha256:DIGEST]");
        }
        if (policies.stream().noneMatch(policy -> policy.lists(image))) {
            return new Denied(
                    "is in none of the repositories of ImagePolicy "
                            + namesOf(policies)
                            + ": "
                            + MessageText.list(
                                    policies.stream()
                                            .flatMap(policy ->
                                                    Stream.concat(
                                                            policy.spec().repositories().stream(),
                                                            policy.spec().exempt().stream()))
                                            .toList()));
        }
        Optional<String> digest = image.digest();
        for (ImagePolicy policy : policies.stream().filter(found -> found.checks(image)).toList()) {
            ImageRegistry registry = registryOf(image, policy);
            digest = registry.resolve(new ImageReference(image.repository(), image.tag(), digest));
            if (digest.isEmpty()) {
                return new Denied("does not exist in its registry");
            }
            Optional<String> violation =
                    violation(
                            policy.spec(),
                            new CosignArtifacts(registry, image.repository(), digest.get(), turn));
            if (violation.isPresent()) {
                return new Denied("violates ImagePolicy " + policy.name() + ": " + violation.get());
            }
        }
        return new Approved(
                digest.equals(image.digest()) ? text : text + "@" + digest.orElseThrow());
    }

    static String namesOf(List<ImagePolicy> policies) {
        return MessageText.list(policies.stream().map(ImagePolicy::name).toList());
    }

    private Optional<String> violation(ImagePolicy.Spec policy, CosignArtifacts artifacts)
            throws IOException, InterruptedException {
        if (policy.signature().isPresent()
                && !artifacts.isSigned(TrustedKeys.of(policy.signature().get().keys()))) {
            return Optional.of(
                    "none of the policy's keys has signed "
                            + artifacts.digest()
                            + "; run `cosign sign --key`");
        }
        if (policy.scan().isEmpty()) {
            return Optional.empty();
        }
        ImagePolicy.ScanRule rule = policy.scan().get();
        return artifacts
                .newestScan(TrustedKeys.of(rule.keys()))
                .map(report -> report.violation(rule, clock.instant()))
                .orElse(
                        Optional.of(
                                "none of the policy's keys has attested a scan of "
                                        + artifacts.digest()
                                        + "; run `trivy image --format cosign-vuln` and `cosign"
                                        + " attest --type vuln --key`"));
    }

    private ImageRegistry registryOf(ImageReference image, ImagePolicy policy) throws IOException {
        String dockerConfig = "{}";
        if (policy.spec().credentialsRef().isPresent()) {
            dockerConfig =
                    store.getLocal(policy.spec().credentialsRef().get().key())
                            .flatMap(secret ->
                                    new SecretData(secret.content()).value(".dockerconfigjson"))
                            .orElseThrow(() ->
                                    new IOException(
                                            "the Secret of ImagePolicy "
                                                    + policy.name()
                                                    + " must exist, and have the key"
                                                    + " .dockerconfigjson"));
        }
        return registries.getUnchecked(
                new RegistryClient.Access(
                        ImageReference.registryOf(image.repository()),
                        policy.spec().caBundle(),
                        dockerConfig));
    }
}
