package dev.portolan.api.admission.policy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;

import dev.portolan.api.admission.match.AdmissionContext;
import dev.portolan.api.convert.KindConversion;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The lookup of the parameter objects that a binding gives to its policy. */
final class PolicyParams {
    /** The objects, or the reason that the policy cannot run. */
    sealed interface Result {}

    /** The policy runs once for each object. A null node stands for no parameters. */
    record Found(List<Supplier<JsonNode>> objects) implements Result {}

    record Misconfigured(String message, boolean isBindingAtFault) implements Result {}

    private PolicyParams() {}

    static Result find(
            AdmissionPolicy policy,
            PolicyBinding binding,
            Namespace requestNamespace,
            AdmissionContext context) {
        Found none = new Found(List.of(NullNode::getInstance));
        if (policy.paramKind().isEmpty()) {
            return none;
        }
        AdmissionPolicy.ParamKind wanted = policy.paramKind().get();
        Optional<ServedKind> kind = context.kinds().byKind(wanted.apiVersion(), wanted.kind());
        if (kind.isEmpty()) {
            return new Misconfigured(
                    "failed to configure policy: failed to find resource referenced by paramKind: '"
                            + (wanted.apiVersion().contains("/") ? "" : "/")
                            + wanted.apiVersion()
                            + ", Kind="
                            + wanted.kind()
                            + "'",
                    false);
        }
        return binding.paramRef()
                .map(ref -> find(KindConversion.of(kind.get()), ref, requestNamespace, context))
                .orElse(none);
    }

    private static Result find(
            KindConversion conversion,
            PolicyBinding.ParamRef ref,
            Namespace requestNamespace,
            AdmissionContext context) {
        ServedKind kind = conversion.stored();
        if (!kind.namespaced() && !ref.namespace().isEmpty()) {
            return badBinding(
                    "paramRef.namespace must not be provided for a cluster-scoped `paramKind`");
        }
        Namespace namespace =
                kind.namespaced() && ref.namespace().isEmpty()
                        ? requestNamespace
                        : Namespace.of(ref.namespace());
        if (kind.namespaced() && namespace.isNone()) {
            return badBinding(
                    "cannot use namespaced paramRef in policy binding that matches cluster-scoped"
                            + " resources");
        }
        List<StoredObject> objects =
                ref.name().isEmpty()
                        ? context.store().listLocal(kind.type(), namespace).stream()
                                .filter(object -> ref.selector().matches(object.content().labels()))
                                .toList()
                        : context.find(new ResourceKey(kind.type(), namespace, ref.name())).stream()
                                .toList();
        if (objects.isEmpty() && ref.required()) {
            return badBinding(
                    "no params found for policy binding with `Deny` parameterNotFoundAction");
        }
        return new Found(
                objects.stream()
                        .<Supplier<JsonNode>>map(object ->
                                () -> conversion.toRequested(AdmissionContext.served(kind, object)))
                        .toList());
    }

    private static Result badBinding(String problem) {
        return new Misconfigured("failed to configure binding: " + problem, true);
    }
}
