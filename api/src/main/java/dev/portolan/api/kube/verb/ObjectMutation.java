package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.kube.protocol.ApiException;

/** The effect of a PUT or PATCH, as a function from the current object to the desired one. */
@FunctionalInterface
interface ObjectMutation {
    /**
     * Returns the desired object. Called again on each retry.
     *
     * @param current a mutable copy of the current object, with its resourceVersion
     * @throws ApiException if the mutation cannot be applied to this object
     */
    ObjectNode apply(ObjectNode current);
}
