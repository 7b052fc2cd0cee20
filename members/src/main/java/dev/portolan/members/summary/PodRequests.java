package dev.portolan.members.summary;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.MessageText;

/** Reads the resource lists of cached pods and nodes. Pure. */
public final class PodRequests {
    private static final ResourceVector ONE_POD = ResourceVector.ofPod(Millicores.ZERO, Bytes.ZERO);

    private PodRequests() {}

    /**
     * Returns a pod's requests, which the cache has summed into one container, plus one unit of the
     * resource {@code pods}.
     *
     * @throws IllegalArgumentException if a request is not a quantity
     */
    public static ResourceVector of(JsonNode podSpec) {
        return parseResourceList(
                        podSpec.path("containers").path(0).path("resources").path("requests"))
                .plus(ONE_POD);
    }

    /**
     * Parses a Kubernetes resource list.
     *
     * @throws IllegalArgumentException if an amount is negative or not a quantity
     */
    static ResourceVector parseResourceList(JsonNode amounts) {
        return requireNonNegative(ResourceVector.parse(ObjectFields.stringMap(amounts)));
    }

    private static ResourceVector requireNonNegative(ResourceVector amounts) {
        boolean negative =
                amounts.cpu().value() < 0
                        || amounts.memory().value() < 0
                        || amounts.ephemeralStorage().value() < 0
                        || amounts.pods() < 0
                        || amounts.extended().values().stream().anyMatch(amount -> amount < 0);
        if (negative) {
            throw new IllegalArgumentException(
                    "resource quantities must not be negative: "
                            + MessageText.pairs(amounts.toResourceList()));
        }
        return amounts;
    }
}
