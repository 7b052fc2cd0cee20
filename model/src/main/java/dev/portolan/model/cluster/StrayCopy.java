package dev.portolan.model.cluster;

import dev.portolan.model.resource.ResourceKey;

/**
 * A copy that nothing places in its member, and that no {@link Removal} covers.
 *
 * @param template the template from which it was made
 * @param hasTemplate whether the control cluster has a template of that name now
 */
public record StrayCopy(TemplateRef template, boolean hasTemplate) {
    public ResourceKey key() {
        return template.key();
    }
}
