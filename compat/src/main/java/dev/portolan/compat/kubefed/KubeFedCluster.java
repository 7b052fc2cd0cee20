package dev.portolan.compat.kubefed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The translation of a KubeFedCluster into a MemberCluster, and a Secret that joins the token with
 * the CA bundle.
 */
public final class KubeFedCluster {
    private KubeFedCluster() {}

    /** Returns the key of the Secret with the token that {@code kubefedctl join} has stored. */
    public static ResourceKey tokenKey(Document cluster) {
        return new ResourceKey(
                ResourceType.SECRETS,
                cluster.namespace(),
                cluster.text("spec", "secretRef", "name"));
    }

    /** Returns the key of the Secret to which the MemberCluster refers. */
    public static ResourceKey credentialsKey(Document cluster) {
        return new ResourceKey(
                ResourceType.SECRETS,
                cluster.namespace().isNone() ? KubeFedNames.SYSTEM_NAMESPACE : cluster.namespace(),
                "portolan-member-" + cluster.name());
    }

    static Translation translate(Document source, KubeFedContext context) {
        List<Translation.Problem> problems = new ArrayList<>();
        if (!NativeManifests.checkMemberName(source.name(), "metadata.name", problems)) {
            throw new DocumentException(
                    "metadata.name",
                    "must be a DNS label, because the names of members appear in DNS");
        }
        if (tokenKey(source).name().isEmpty() || tokenKey(source).equals(credentialsKey(source))) {
            throw new DocumentException(
                    "spec.secretRef.name",
                    "must name the Secret with the token, and not "
                            + credentialsKey(source).name());
        }
        if (!source.at("spec", "disabledTLSValidations").isEmpty()) {
            problems.add(
                    Translation.Problem.ignored(
                            "spec.disabledTLSValidations",
                            "has no effect: Portolan always verifies the member's certificate"));
        }
        if (!source.text("spec", "proxyURL").isEmpty()) {
            problems.add(
                    Translation.Problem.ignored(
                            "spec.proxyURL",
                            "has no effect: join a member that you cannot reach directly in pull"
                                    + " mode"));
        }
        return new Translation(
                List.of(credentials(source, context, problems), member(source)),
                List.of(),
                problems);
    }

    private static Document credentials(
            Document source, KubeFedContext context, List<Translation.Problem> problems) {
        ResourceKey key = credentialsKey(source);
        ObjectNode secret = ObjectSkeleton.of("v1", "Secret", key.namespace(), key.name());
        Optional<JsonNode> given =
                context.get(tokenKey(source))
                        .map(found -> TargetObject.normalize(found.mutableCopy()).path("data"));
        for (String name : List.of("token", "ca.crt")) {
            given.map(data -> data.get(name))
                    .ifPresent(value -> secret.withObject("/data").set(name, value));
        }
        if (!source.text("spec", "caBundle").isEmpty()) {
            secret.withObject("/data").put("ca.crt", source.text("spec", "caBundle"));
        }
        if (!secret.path("data").has("token")) {
            problems.add(
                    Translation.Problem.ignored(
                            "spec.secretRef.name",
                            "no Secret "
                                    + tokenKey(source).name()
                                    + " with the key token was found"));
        }
        return Document.wrap(secret);
    }

    private static Document member(Document source) {
        String endpoint = source.text("spec", "apiEndpoint");
        if (endpoint.isEmpty()) {
            throw new DocumentException("spec.apiEndpoint", "is missing");
        }
        ObjectNode member =
                ObjectSkeleton.of(
                        NativeManifests.PORTOLAN_VERSION,
                        MemberCluster.KIND,
                        Namespace.NONE,
                        source.name());
        if (!source.labels().isEmpty()) {
            member.withObject("/metadata").set("labels", Json.tree(new TreeMap<>(source.labels())));
        }
        member.withObject("/metadata/annotations")
                .put(WorkloadAdoption.LABEL_ANNOTATION, "kubefed.io/managed=true");
        ResourceKey secret = credentialsKey(source);
        member.putObject("spec")
                .put("endpoint", endpoint.contains("://") ? endpoint : "https://" + endpoint)
                .putObject("credentialsRef")
                .put("namespace", secret.namespace().name())
                .put("name", secret.name());
        return Document.wrap(member);
    }
}
