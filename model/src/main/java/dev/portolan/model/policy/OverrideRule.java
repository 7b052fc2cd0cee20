package dev.portolan.model.policy;

import dev.portolan.model.override.ArgsOverride;
import dev.portolan.model.override.EmbeddedOverride;
import dev.portolan.model.override.EnvOverride;
import dev.portolan.model.override.ImageOverride;
import dev.portolan.model.override.MetadataOverride;
import dev.portolan.model.override.OverrideTarget;
import dev.portolan.model.override.PatchOperation;
import dev.portolan.model.override.ValueExpression;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSyntax;
import dev.portolan.model.schema.OpenApi;
import dev.portolan.model.schema.Required;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One rule of an override policy: changes to the copies of some objects in some members. They apply
 * in this order: images, env, args, labels, annotations, embedded, jsonPatch.
 *
 * @param name the rule's name, unique in the policy. Conditions and errors refer to it
 * @param clusters the members whose copies change. Defaults to all
 * @param resourceSelectors the objects to change, among those that the policy selects. Defaults to
 *     all of them
 * @param images changes to the parts of container images. An empty string removes the registry, tag
 *     or digest
 * @param env changes to environment variables. Each entry has one of value, valueExpression,
 *     valueFrom and remove
 * @param args changes to the arguments of containers
 * @param labels changes to the labels of the object, not of its pods
 * @param annotations changes to the annotations of the object, not of its pods
 * @param embedded patches of YAML or JSON documents in strings, such as the files of a ConfigMap or
 *     Secret
 * @param jsonPatch a JSON patch (RFC 6902) of the object as it was written, without defaults. Of
 *     the metadata, it can change only labels and annotations
 */
@RecordBuilder
public record OverrideRule(
        @Required @OpenApi(minLength = 1, maxLength = 253) String name,
        ClusterAffinity clusters,
        List<ResourceSelector> resourceSelectors,
        List<ImageOverride> images,
        List<EnvOverride> env,
        List<ArgsOverride> args,
        MetadataOverride labels,
        MetadataOverride annotations,
        List<EmbeddedOverride> embedded,
        List<PatchOperation> jsonPatch)
        implements OverrideRuleBuilder.With {

    public OverrideRule {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("an override needs a name");
        }
        clusters = clusters == null ? ClusterAffinity.ANY : clusters;
        resourceSelectors = List.copyOf(resourceSelectors);
        if (!resourceSelectors.stream().allMatch(ResourceSelector::hasKind)) {
            throw new IllegalArgumentException(
                    "each of a rule's resourceSelectors needs apiVersion and kind");
        }
        if (resourceSelectors.stream()
                .anyMatch(selector ->
                        selector.helmRelease().isPresent() && selector.namespace().isEmpty())) {
            throw new IllegalArgumentException(
                    "helmRelease needs the release's namespace beside it");
        }
        images = List.copyOf(images);
        env = List.copyOf(env);
        args = List.copyOf(args);
        labels = labels == null ? MetadataOverride.NONE : labels;
        annotations = annotations == null ? MetadataOverride.NONE : annotations;
        embedded = List.copyOf(embedded);
        jsonPatch = List.copyOf(jsonPatch);
        for (String value : labels.set().values()) {
            if (!LabelSyntax.isValue(value)) {
                throw new IllegalArgumentException("\"" + value + "\" is not a valid label value");
            }
        }
    }

    /** Returns true if the rule applies to an object that its policy selects. */
    boolean selects(Document object) {
        return resourceSelectors.isEmpty()
                || resourceSelectors.stream().anyMatch(selector -> selector.matches(object));
    }

    /** Returns the names of the containers that its images, env and args select. */
    public List<String> namedContainers() {
        return Stream.of(
                        images.stream().map(ImageOverride::container),
                        env.stream().map(EnvOverride::container),
                        args.stream().map(ArgsOverride::container))
                .flatMap(names -> names.flatMap(Optional::stream))
                .toList();
    }

    /** Returns the JSON pointers that the patches write. */
    Stream<String> writtenPaths() {
        return Stream.concat(
                embedded.stream().map(EmbeddedOverride::path),
                jsonPatch.stream().flatMap(operation -> operation.writtenPaths().stream()));
    }

    boolean readsMember() {
        return Stream.of(
                        env.stream().map(EnvOverride::valueExpression),
                        embedded.stream()
                                .flatMap(change -> change.patch().stream())
                                .map(EmbeddedOverride.Operation::valueExpression),
                        jsonPatch.stream().map(PatchOperation::valueExpression))
                .flatMap(expressions -> expressions.flatMap(Optional::stream))
                .anyMatch(ValueExpression::readsMember);
    }

    void applyTo(OverrideTarget target) {
        images.forEach(change -> change.applyTo(target));
        env.forEach(change -> change.applyTo(target));
        args.forEach(change -> change.applyTo(target));
        labels.applyTo(target, "labels");
        annotations.applyTo(target, "annotations");
        embedded.forEach(change -> change.applyTo(target));
        jsonPatch.forEach(change -> change.applyTo(target));
    }
}
