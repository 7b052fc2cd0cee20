package dev.portolan.chaos.e2e;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.support.TypeBasedParameterResolver;

/** Opens the shared {@link LabFederation} on first use. JUnit closes it after the last test. */
final class FederationExtension extends TypeBasedParameterResolver<LabFederation> {
    @Override
    public LabFederation resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return context.getRoot()
                .getStore(ExtensionContext.Namespace.GLOBAL)
                .computeIfAbsent(
                        LabFederation.class, _ -> LabFederation.open(), LabFederation.class);
    }
}
