package dev.portolan.propagation.diff;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.RemediationHints;
import dev.portolan.members.view.JsonResponse;
import dev.portolan.members.view.MemberLink;
import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.policy.OverridePolicies;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.view.MemberDryRun;
import dev.portolan.propagation.apply.CopyPlan;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.OverrideFailure;
import dev.portolan.propagation.apply.StorageClassMap;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Asks a member whether it would accept the copy of a template, with {@code dryRun=All}. */
public final class TemplateDryRun implements MemberDryRun {
    private static final String QUERY =
            "?dryRun=All&force=true&fieldManager=" + ManagedMetadata.FIELD_MANAGER;
    private static final Pattern WARNING = Pattern.compile("299 \\S+ \"(.*)\"");

    private final MemberLink.Source links;
    private final ResourceStore store;

    public TemplateDryRun(MemberLink.Source links, ResourceStore store) {
        this.links = links;
        this.store = store;
    }

    @Override
    public List<String> objections(ResourceKey key, Document template, ClusterReplicas share)
            throws InterruptedException {
        MemberLink link = links.to(share.cluster());
        String path =
                link.connection().resource(key.type()).path(key.namespace().name(), key.name());
        var stored = new StoredObject(key, store.revision(), store.revision(), template);
        DesiredObject desired = new DesiredObject(stored, share.replicas(), Map.of());
        try {
            desired =
                    memberCluster(share.cluster())
                            .map(MemberCluster::read)
                            .map(
                                    desired.withOverrides(
                                                    OverridePolicies.in(key.namespace(), store)
                                                            .rulesFor(template))
                                            ::overriddenFor)
                            .orElse(desired);
        } catch (OverrideFailure e) {
            return List.of("would not get it: " + e.getMessage());
        }
        Document copy =
                desired.render(
                        storageClasses(share.cluster()), "", share.replicas(), link.federation());
        // The answer to an apply could reveal the content of an object that belongs to the member.
        try (JsonResponse existing = link.get(path)) {
            if (existing.isSuccess()) {
                Optional<String> refusal =
                        new CopyPlan.Apply(key, copy, "dry run", Optional.empty(), false)
                                .reasonToRefuse(
                                        existing.document(), adoptionScope(share.cluster()));
                if (refusal.isPresent()) {
                    return List.of("would refuse it: the object " + refusal.get());
                }
            } else if (existing.status() != 404) {
                return List.of(refusalIn(existing));
            }
        }
        try (JsonResponse response =
                link.send("PATCH", path + QUERY, "application/apply-patch+yaml", copy)) {
            List<String> objections = new ArrayList<>();
            // A 404 means that the namespace is missing, which propagation would create.
            if (!response.isSuccess() && response.status() != 404) {
                objections.add(refusalIn(response));
            }
            for (String header : response.header("Warning")) {
                Matcher warning = WARNING.matcher(header);
                if (warning.matches()) {
                    objections.add("warns: " + warning.group(1).replace("\\\"", "\""));
                }
            }
            return List.copyOf(objections);
        }
    }

    private static String refusalIn(JsonResponse response) throws InterruptedException {
        return "would refuse it: "
                + RemediationHints.withHint(response.status(), response.errorMessage());
    }

    private StorageClassMap storageClasses(ClusterName member) {
        return new StorageClassMap(
                memberCluster(member)
                        .map(object -> MemberCluster.read(object).spec().storageClasses())
                        .orElse(Map.of()));
    }

    private AdoptionScope adoptionScope(ClusterName member) {
        return memberCluster(member).map(AdoptionScope::of).orElse(AdoptionScope.NONE);
    }

    private Optional<Document> memberCluster(ClusterName member) {
        return store.localContent(MemberCluster.key(member));
    }
}
