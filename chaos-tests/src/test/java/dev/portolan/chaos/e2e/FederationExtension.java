package dev.portolan.chaos.e2e;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.support.TypeBasedParameterResolver;

/** Opens the shared {@link Federation} on first use. JUnit closes it after the last test. */
final class FederationExtension extends TypeBasedParameterResolver<Federation> {
    @Override
    public Federation resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return context.getRoot()
                .getStore(ExtensionContext.Namespace.GLOBAL)
                .computeIfAbsent(Federation.class, _ -> Federation.open(), Federation.class);
    }
}
