package dev.portolan.interpreters.patch;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.Optional;

/**
 * JSON patch.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc6902">RFC 6902</a>
 */
public final class JsonPatch {
    /** The same limit as in Kubernetes. */
    public static final int MAX_OPERATIONS = 10_000;

    private JsonPatch() {}

    /** Applies all operations or none to a copy of {@code target}. Neither argument is modified. */
    public static PatchResult apply(ObjectNode target, JsonNode operations) {
        return PatchException.toResult(() -> applyAll(target, operations, false));
    }

    /**
     * Like {@link #apply}, as kube-apiserver does it: {@code replace} and {@code test} take an
     * absent field of an existing object for null.
     */
    public static PatchResult applyLeniently(ObjectNode target, JsonNode operations) {
        return PatchException.toResult(() -> applyAll(target, operations, true));
    }

    /**
     * Applies one operation to {@code target} itself, for callers that own it and bound its growth.
     * The operation must not replace the whole object.
     *
     * @throws PatchException if the operation fails, which may leave {@code target} half changed
     */
    public static void applyInPlace(JsonNode target, JsonNode operation) {
        var _ = applyOperation(target, operation, new JsonTreeLimits(), false);
    }

    private static ObjectNode applyAll(ObjectNode target, JsonNode operations, boolean isLenient) {
        if (!operations.isArray()) {
            throw PatchException.malformed("a JSON patch must be an array of operations");
        }
        if (operations.size() > MAX_OPERATIONS) {
            throw PatchException.malformed(
                    "a JSON patch has at most "
                            + MAX_OPERATIONS
                            + " operations, not "
                            + operations.size());
        }
        JsonNode current = target.deepCopy();
        var copyLimits = new JsonTreeLimits();
        for (JsonNode operation : operations) {
            current = applyOperation(current, operation, copyLimits, isLenient);
        }
        requireWithinLimits(new JsonTreeLimits(), current, "the patched object ");
        if (!(current instanceof ObjectNode object)) {
            throw PatchException.notApplicable("the result of the patch must be an object");
        }
        return object;
    }

    private static void requireWithinLimits(JsonTreeLimits limits, JsonNode tree, String subject) {
        Optional<String> problem = limits.check(tree);
        if (problem.isPresent()) {
            throw PatchException.notApplicable(subject + problem.get());
        }
    }

    private static JsonNode applyOperation(
            JsonNode root, JsonNode operation, JsonTreeLimits copyLimits, boolean isLenient) {
        JsonPointer path = pointer(operation, "path");
        boolean countsAsNull =
                isLenient && root.at(path).isMissingNode() && root.at(path.head()).isObject();
        return switch (operation.path("op").asText()) {
            case "add" -> add(root, path, value(operation));
            case "remove" -> remove(root, path);
            case "replace" -> {
                if (countsAsNull) {
                    yield add(root, path, value(operation));
                }
                requireExisting(root, path);
                yield path.matches()
                        ? value(operation)
                        : add(remove(root, path), path, value(operation));
            }
            case "move" -> {
                JsonPointer from = pointer(operation, "from");
                JsonNode moved = requireExisting(root, from);
                if ((path + "/").startsWith(from + "/") && !path.equals(from)) {
                    throw PatchException.notApplicable("cannot move " + from + " into itself");
                }
                yield add(remove(root, from), path, moved);
            }
            case "copy" -> {
                JsonNode source = requireExisting(root, pointer(operation, "from"));
                requireWithinLimits(copyLimits, source, "the sum of all copies ");
                yield add(root, path, source.deepCopy());
            }
            case "test" -> {
                JsonNode found =
                        countsAsNull ? NullNode.getInstance() : requireExisting(root, path);
                if (!JsonEquality.equal(found, value(operation))) {
                    requireWithinLimits(new JsonTreeLimits(), found, "the tested value ");
                    throw PatchException.notApplicable(
                            "testing value " + path + " failed: is " + found);
                }
                yield root;
            }
            default ->
                    throw PatchException.malformed(
                            "unknown operation \""
                                    + operation.path("op").asText()
                                    + "\": write add, remove, replace, move, copy or test");
        };
    }

    private static JsonPointer pointer(JsonNode operation, String field) {
        if (!operation.path(field).isTextual()) {
            throw PatchException.malformed("an operation has no \"" + field + "\": " + operation);
        }
        if (operation.path(field).asText().chars().filter(c -> c == '/').count()
                > JsonTreeLimits.MAX_DEPTH) {
            throw PatchException.malformed(
                    field + " has more than " + JsonTreeLimits.MAX_DEPTH + " steps");
        }
        try {
            return JsonPointer.compile(operation.path(field).asText());
        } catch (IllegalArgumentException e) {
            throw PatchException.malformed(field + ": " + e.getMessage());
        }
    }

    private static JsonNode value(JsonNode operation) {
        if (!operation.has("value")) {
            throw PatchException.malformed("an operation has no \"value\": " + operation);
        }
        return operation.get("value").deepCopy();
    }

    private static JsonNode requireExisting(JsonNode root, JsonPointer path) {
        JsonNode found = root.at(path);
        if (found.isMissingNode()) {
            throw PatchException.notApplicable("no value exists at " + path);
        }
        return found;
    }

    private static JsonNode add(JsonNode root, JsonPointer path, JsonNode value) {
        if (path.matches()) {
            return value;
        }
        JsonNode parent = requireExisting(root, path.head());
        String last = path.last().getMatchingProperty();
        if (parent instanceof ObjectNode object) {
            object.set(last, value);
        } else if (parent instanceof ArrayNode array) {
            array.insert(last.equals("-") ? array.size() : index(path, array.size()), value);
        } else {
            throw PatchException.notApplicable(path.head() + " is neither an object nor a list");
        }
        return root;
    }

    private static JsonNode remove(JsonNode root, JsonPointer path) {
        requireExisting(root, path);
        if (path.matches()) {
            throw PatchException.notApplicable("the whole object cannot be removed");
        }
        JsonNode parent = root.at(path.head());
        if (parent instanceof ObjectNode object) {
            object.remove(path.last().getMatchingProperty());
        } else if (parent instanceof ArrayNode array) {
            array.remove(index(path, array.size() - 1));
        }
        return root;
    }

    private static int index(JsonPointer path, int maxIndex) {
        int index = path.last().getMatchingIndex();
        if (index < 0 || index > maxIndex) {
            throw PatchException.notApplicable(path + " is not a valid index of the list");
        }
        return index;
    }
}
