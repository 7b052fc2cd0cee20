package dev.portolan.api.admission.policy;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.admission.match.RequestMatcher;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSelector;

import java.util.List;
import java.util.Optional;

/**
 * A ValidatingAdmissionPolicyBinding.
 *
 * @param actions any of {@code Deny}, {@code Warn} and {@code Audit}
 */
public record PolicyBinding(
        String name,
        String policyName,
        RequestMatcher matcher,
        List<String> actions,
        Optional<ParamRef> paramRef) {
    /**
     * The parameters that a binding selects.
     *
     * @param name the name of one object, or empty to use the selector
     * @param namespace the namespace of the objects, or empty for that of the request
     */
    public record ParamRef(
            String name, String namespace, LabelSelector selector, boolean required) {}

    public static PolicyBinding read(Document binding) {
        return new PolicyBinding(
                binding.name(),
                binding.text("spec", "policyName"),
                RequestMatcher.ofMatchResources(binding.at("spec", "matchResources")),
                ObjectFields.strings(binding.at("spec", "validationActions")),
                Optional.of(binding.at("spec", "paramRef"))
                        .filter(JsonNode::isObject)
                        .map(ref ->
                                new ParamRef(
                                        ref.path("name").asText(""),
                                        ref.path("namespace").asText(""),
                                        RequestMatcher.selector(ref.path("selector")),
                                        !ref.path("parameterNotFoundAction")
                                                .asText()
                                                .equals("Allow"))));
    }
}
