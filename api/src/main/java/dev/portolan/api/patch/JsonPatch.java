package dev.portolan.api.patch;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.TreeLimits;

import java.util.Optional;

/**
 * JSON patch.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc6902">RFC 6902</a>
 */
public final class JsonPatch {
    /**
 * The same limit as in Kubernetes.
 */
    public static final int MOST_OPERATIONS = 10_000;

    private JsonPatch() {}

    /**
 * Applies all operations or none to a copy of {@code target}. Neither argument is modified.
 */
    public static PatchResult apply(ObjectNode target, JsonNode operations) {
        return PatchFault.outcome(() -> applyAll(target, operations));
    }

    private static ObjectNode applyAll(ObjectNode target, JsonNode operations) {
        if (!operations.isArray()) {
            throw PatchFault.malformed("a JSON patch must be an array of operations");
        }
        if (operations.size() > MOST_OPERATIONS) {
            throw PatchFault.malformed(
                    "a JSON patch has at most "
                            + MOST_OPERATIONS
                            + " operations, not "
                            + operations.size());
        }
        JsonNode current = target.deepCopy();
        var copied = new TreeLimits();
        for (JsonNode operation : operations) {
            current = applyOne(current, operation, copied);
        }
        require(new TreeLimits(), current, "the patched object ");
        if (!(current instanceof ObjectNode object)) {
            throw PatchFault.unapplicable("the result of the patch must be an object");
        }
        return object;
    }

    private static void require(TreeLimits limits, JsonNode tree, String subject) {
        Optional<String> problem = limits.check(tree);
        if (problem.isPresent()) {
            throw PatchFault.unapplicable(subject + problem.get());
        }
    }

    private static JsonNode applyOne(JsonNode root, JsonNode operation, TreeLimits copied) {
        JsonPointer path = pointer(operation, "path");
        return switch (operation.path("op").asText()) {
            case "add" -> add(root, path, value(operation));
            case "remove" -> remove(root, path);
            case "replace" -> {
                existing(root, path);
                yield path.matches()
                        ? value(operation)
                        : add(remove(root, path), path, value(operation));
            }
            case "move" -> {
                JsonPointer from = pointer(operation, "from");
                JsonNode moved = existing(root, from);
                if ((path + "/").startsWith(from + "/") && !path.equals(from)) {
                    throw PatchFault.unapplicable("cannot move " + from + " into itself");
                }
                yield add(remove(root, from), path, moved);
            }
            case "copy" -> {
                JsonNode source = existing(root, pointer(operation, "from"));
                require(copied, source, "the sum of all copies ");
                yield add(root, path, source.deepCopy());
            }
            case "test" -> {
                JsonNode found = existing(root, path);
                if (!Values.same(found, value(operation))) {
                    require(new TreeLimits(), found, "the tested value ");
                    throw PatchFault.unapplicable("testing value " + path + " failed: is " + found);
                }
                yield root;
            }
            default ->
                    throw PatchFault.malformed(
                            "unknown operation \""
                                    + operation.path("op").asText()
                                    + "\": write add, remove, replace, move, copy or test");
        };
    }

    private static JsonPointer pointer(JsonNode operation, String field) {
        if (!operation.path(field).isTextual()) {
            throw PatchFault.malformed("an operation has no \"" + field + "\": " + operation);
        }
        if (operation.path(field).asText().chars().filter(c -> c == '/').count()
                > TreeLimits.MAX_DEPTH) {
            throw PatchFault.malformed(field + " has more than " + TreeLimits.MAX_DEPTH + " steps");
        }
        try {
            return JsonPointer.compile(operation.path(field).asText());
        } catch (IllegalArgumentException e) {
            throw PatchFault.malformed(field + ": " + e.getMessage());
        }
    }

    private static JsonNode value(JsonNode operation) {
        if (!operation.has("value")) {
            throw PatchFault.malformed("an operation has no \"value\": " + operation);
        }
        return operation.get("value").deepCopy();
    }

    private static JsonNode existing(JsonNode root, JsonPointer path) {
        JsonNode found = root.at(path);
        if (found.isMissingNode()) {
            throw PatchFault.unapplicable("no value exists at " + path);
        }
        return found;
    }

    private static JsonNode add(JsonNode root, JsonPointer path, JsonNode value) {
        if (path.matches()) {
            return value;
        }
        JsonNode parent = existing(root, path.head());
        String last = path.last().getMatchingProperty();
        if (parent instanceof ObjectNode object) {
            object.set(last, value);
        } else if (parent instanceof ArrayNode array) {
            array.insert(last.equals("-") ? array.size() : index(path, array.size()), value);
        } else {
            throw PatchFault.unapplicable(path.head() + " is neither an object nor a list");
        }
        return root;
    }

    private static JsonNode remove(JsonNode root, JsonPointer path) {
        existing(root, path);
        if (path.matches()) {
            throw PatchFault.unapplicable("the whole object cannot be removed");
        }
        JsonNode parent = root.at(path.head());
        if (parent instanceof ObjectNode object) {
            object.remove(path.last().getMatchingProperty());
        } else if (parent instanceof ArrayNode array) {
            array.remove(index(path, array.size() - 1));
        }
        return root;
    }

    private static int index(JsonPointer path, int most) {
        int index = path.last().getMatchingIndex();
        if (index < 0 || index > most) {
            throw PatchFault.unapplicable(path + " is not a valid index of the list");
        }
        return index;
    }
}
