package dev.portolan.model.placement;

import dev.portolan.model.quantity.ResourceVector;

/**
 * The resources that placements occupy on one member cluster.
 *
 * @param pending the amount that is reserved but not yet observed in use: Σ max(0, reserved −
 *     observed)
 * @param total the amount that is reserved or in use: Σ max(reserved, observed)
 */
public record ReservedCapacity(ResourceVector pending, ResourceVector total) {
    public static final ReservedCapacity NONE =
            new ReservedCapacity(ResourceVector.ZERO, ResourceVector.ZERO);
}
