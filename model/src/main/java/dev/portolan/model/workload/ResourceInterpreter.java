package dev.portolan.model.workload;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The description of a custom kind as a workload ({@code portolan.dev/v1alpha1
 * ResourceInterpreter}). It has the name of the kind's CustomResourceDefinition, so a kind has at
 * most one. {@link WorkloadInterpreter} evaluates it.
 */
public record ResourceInterpreter(String name, Spec spec) {
    private static final Pattern DEFINITION_NAME = Pattern.compile("[^.]+\\.[^.]+\\..+");
    private static final Pattern FIELD_PATH = Pattern.compile("\\.spec(\\.[\\w-]{1,63}){1,8}");

    /** Field paths and CEL expressions. The CustomResourceDefinition describes each field. */
    public record Spec(
            Optional<String> replicasPath,
            Optional<String> podTemplate,
            Optional<String> parts,
            Optional<String> requests,
            Optional<String> dependencies,
            Optional<String> readyReplicas,
            Optional<String> healthy,
            Optional<String> finished,
            Optional<String> status,
            Optional<String> statefulSet,
            Optional<String> initContainersPath,
            Optional<String> unprotectable) {}

    /** Decodes a stored object without compiling its expressions. */
    public static ResourceInterpreter read(Document document) {
        return new ResourceInterpreter(document.name(), document.read(Spec.class, "spec"));
    }

    /**
     * Checks an object before it is stored.
     *
     * @throws DocumentException if the name or the path is malformed, or an expression does not
     *     compile
     */
    public static void validate(Document document) {
        if (!DEFINITION_NAME.matcher(document.name()).matches()) {
            throw new DocumentException(
                    "metadata.name",
                    "must be the name of a CustomResourceDefinition, such as caches.example.com");
        }
        Spec spec = read(document).spec();
        requirePath("spec.replicasPath", spec.replicasPath(), ".spec.size");
        requirePath("spec.initContainersPath", spec.initContainersPath(), ".spec.initContainers");
        if (spec.initContainersPath().isPresent() && spec.statefulSet().isEmpty()) {
            throw new DocumentException(
                    "spec.statefulSet", "is required with initContainersPath, to name the claims");
        }
        if (spec.parts().isPresent()
                && (spec.podTemplate().isPresent() || spec.requests().isPresent())) {
            throw new DocumentException(
                    "spec.parts", "replaces podTemplate and requests; remove those");
        }
        for (InterpreterExpression expression : InterpreterExpression.values()) {
            expression.validate(spec);
        }
    }

    private static void requirePath(String field, Optional<String> path, String example) {
        if (path.filter(FIELD_PATH.asMatchPredicate().negate()).isPresent()) {
            throw new DocumentException(field, "must be a path below .spec, such as " + example);
        }
    }

    public static ResourceKey key(ResourceType type) {
        return ResourceKey.of(ResourceType.RESOURCE_INTERPRETERS, type.toString());
    }
}
