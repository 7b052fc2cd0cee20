package dev.portolan.api.admission;

import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

/**
 * An admission check that caps the size of all CustomResourceDefinitions together. Every node keeps
 * them parsed, which takes many times their stored size.
 */
final class CrdMemoryLimit implements AdmissionCheck {
    private static final long MAX_MEBIBYTES = 96;

    /** The OpenAPI documents and the served kind of a version, however small its schema is. */
    private static final long BYTES_PER_VERSION = 20 << 10;

    @Override
    public Review review(Input input) {
        if (!input.hasType(ResourceType.CUSTOM_RESOURCE_DEFINITIONS) || input.keeps("spec")) {
            return Review.ALLOWED;
        }
        long growth =
                bytesOf(input.object()) - input.oldObject().map(CrdMemoryLimit::bytesOf).orElse(0L);
        long used =
                input.all(input.kind().type()).stream().mapToLong(CrdMemoryLimit::bytesOf).sum();
        return growth <= 0 || used + growth <= MAX_MEBIBYTES << 20
                ? Review.ALLOWED
                : Review.forbidden(
                        "spec.versions",
                        "all definitions together may take %d MiB when parsed; delete unused ones"
                                .formatted(MAX_MEBIBYTES));
    }

    private static long bytesOf(Document definition) {
        return definition.treeBytes()
                + BYTES_PER_VERSION * definition.at("spec", "versions").size();
    }
}
