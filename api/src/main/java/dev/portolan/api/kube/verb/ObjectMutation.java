package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ApiException;

import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The effect of a PUT or PATCH, as a function from the current object to the desired one.
 *
 * @param change returns the desired object, given a mutable copy of the current object as served,
 *     with its resourceVersion. Called again on each retry. Throws an {@link ApiException} if the
 *     mutation cannot be applied to this object
 * @param explicitFields returns the fields of the desired object that the client named; see {@link
 *     ExplicitFields}
 */
record ObjectMutation(
        UnaryOperator<ObjectNode> change, Function<ObjectNode, JsonNode> explicitFields) {}
