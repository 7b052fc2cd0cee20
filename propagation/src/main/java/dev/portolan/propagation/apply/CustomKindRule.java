package dev.portolan.propagation.apply;

import dev.portolan.members.connect.RemediationHints;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.CustomKind;

import java.util.Optional;
import java.util.function.Function;

/**
 * Decides when a CustomResourceDefinition follows its objects into a member, and explains why an
 * object waits for it. A definition that the member has from elsewhere is used as it is. The
 * member's RBAC decides which definitions Portolan may create. Pure.
 */
final class CustomKindRule {
    private CustomKindRule() {}

    /**
     * Returns the reason why objects of a type cannot be applied to the member, with the remedy.
     *
     * @param failures returns the message of an object's last write, if that has failed
     */
    static Optional<String> obstacle(
            ResourceType type,
            ApplyContext context,
            Function<ResourceKey, Optional<String>> failures) {
        Optional<String> unwatchable =
                Optional.ofNullable(context.facts().unwatchableTypes().get(type))
                        .map(failure -> context.member() + ": " + failure.message());
        ResourceKey definition = CustomKind.definitionKey(type);
        if (unwatchable.isEmpty() || !context.desiredState().templateExists(definition)) {
            return unwatchable;
        }
        if (!context.facts().isUnserved(type)) {
            return unwatchable.map(message -> RemediationHints.forCustomKind(message, type));
        }
        return failures.apply(definition)
                .map(failure ->
                        "waits for its CustomResourceDefinition: "
                                + RemediationHints.forCustomKind(failure, type))
                .or(() -> Optional.of(context.member() + ": " + notEstablished(definition)));
    }

    static String notEstablished(ResourceKey definition) {
        return "waits until the CustomResourceDefinition %s is established"
                .formatted(definition.name());
    }
}
