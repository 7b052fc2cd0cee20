package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ApiException;

import java.util.function.Function;

/** The effect of a PUT or PATCH, as a function from the current object to the desired one. */
@FunctionalInterface
interface ObjectMutation {
    /**
     * Returns the desired object. Called again on each retry.
     *
     * @param current a mutable copy of the current object as served, with its resourceVersion
     * @throws ApiException if the mutation cannot be applied to this object
     */
    ObjectNode apply(ObjectNode current);

    /** Returns the fields of {@code desired} that the client named; see {@link ExplicitFields}. */
    default JsonNode explicitFields(ObjectNode desired) {
        return MissingNode.getInstance();
    }

    /** Returns a mutation that names the fields which {@code explicit} selects from its result. */
    static ObjectMutation of(ObjectMutation change, Function<ObjectNode, JsonNode> explicit) {
        return new ObjectMutation() {
            @Override
            public ObjectNode apply(ObjectNode current) {
                return change.apply(current);
            }

            @Override
            public JsonNode explicitFields(ObjectNode desired) {
                return explicit.apply(desired);
            }
        };
    }
}
