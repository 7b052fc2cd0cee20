package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.gson.annotations.SerializedName;

import dev.portolan.model.resource.Json;

import io.kubernetes.client.custom.IntOrString;
import io.kubernetes.client.custom.Quantity;
import io.swagger.annotations.ApiModel;
import io.swagger.annotations.ApiModelProperty;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;

/**
 * Generates {@code kubernetes-schemas.json.gz}, the schemas of the built-in kinds. Names, types and
 * descriptions come from the Kubernetes Java client's model classes; merge strategies and defaults
 * come from {@link KubernetesSchemaOverlay}.
 */
final class SchemaGenerator {
    private static final String MODEL_PACKAGE = "io.kubernetes.client.openapi.models.";
    private static final Pattern CLASS_NAME =
            Pattern.compile("([A-Z][a-z]+)?(V\\d+(?:(?:alpha|beta)\\d+)?)([A-Z].*)");
    private static final int MAX_DESCRIPTION_LENGTH = 300;
    private static final Map<Class<?>, String[]> SCALARS =
            Map.of(
                    String.class, new String[] {"string", ""},
                    Integer.class, new String[] {"integer", "int32"},
                    Long.class, new String[] {"integer", "int64"},
                    Double.class, new String[] {"number", "double"},
                    Boolean.class, new String[] {"boolean", ""},
                    OffsetDateTime.class, new String[] {"string", "date-time"},
                    byte[].class, new String[] {"string", "byte"},
                    IntOrString.class, new String[] {"string", "int-or-string"},
                    Quantity.class, new String[] {"string", "quantity"});

    private final Map<String, ObjectNode> definitions = new TreeMap<>();
    private final Deque<Class<?>> pendingClasses = new ArrayDeque<>();

    private SchemaGenerator() {}

    /** Writes the schema file to the path in the first argument. */
    public static void main(String[] args) throws IOException {
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(Path.of(args[0])))) {
            Json.mapper().writeValue(out, generate(KubernetesSchemaOverlay.load()));
        }
    }

    /**
     * Returns every definition that is reachable from the overlay's roots.
     *
     * @throws IllegalArgumentException if the overlay names a definition or field that does not
     *     exist
     */
    static ObjectNode generate(KubernetesSchemaOverlay overlay) {
        SchemaGenerator generator = new SchemaGenerator();
        overlay.roots().forEach(root -> generator.pendingClasses.add(classOf(root)));
        while (!generator.pendingClasses.isEmpty()) {
            generator.define(generator.pendingClasses.remove());
        }
        ObjectNode result = JsonNodeFactory.instance.objectNode();
        generator.definitions.forEach(result::set);
        overlay.applyTo(result);
        return result;
    }

    private static Class<?> classOf(String definition) {
        String[] parts = definition.split("\\.");
        String prefix = parts.length == 3 ? capitalize(parts[0]) : "";
        String name = prefix + capitalize(parts[parts.length - 2]) + parts[parts.length - 1];
        try {
            return Class.forName(MODEL_PACKAGE + name);
        } catch (ClassNotFoundException e) {
            throw new IllegalArgumentException("no class for " + definition, e);
        }
    }

    private static String capitalize(String word) {
        return word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1);
    }

    static String definitionOf(Class<?> type) {
        Matcher matcher = CLASS_NAME.matcher(type.getSimpleName());
        if (!matcher.matches()) {
            throw new IllegalArgumentException("not a Kubernetes model class: " + type);
        }
        String prefix = matcher.group(1) == null ? "" : matcher.group(1) + ".";
        return (prefix + matcher.group(2)).toLowerCase(Locale.ROOT) + "." + matcher.group(3);
    }

    private void define(Class<?> type) {
        String name = definitionOf(type);
        if (definitions.containsKey(name)) {
            return;
        }
        ObjectNode definition = JsonNodeFactory.instance.objectNode();
        definitions.put(name, definition);
        definition.put("type", "object");
        ApiModel model = type.getAnnotation(ApiModel.class);
        if (model != null) {
            definition.put("description", truncateDescription(model.description()));
        }
        Map<String, Field> fields = new TreeMap<>();
        for (Field field : type.getDeclaredFields()) {
            SerializedName serialised = field.getAnnotation(SerializedName.class);
            if (serialised != null) {
                fields.put(serialised.value(), field);
            }
        }
        ObjectNode properties = definition.putObject("properties");
        fields.forEach(
                (field, javaField) -> addProperty(definition, properties, field, type, javaField));
    }

    private void addProperty(
            ObjectNode definition,
            ObjectNode properties,
            String name,
            Class<?> type,
            Field javaField) {
        ObjectNode property = schema(javaField.getGenericType());
        ApiModelProperty documentation = getterAnnotation(type, javaField);
        if (documentation != null) {
            property.put("description", truncateDescription(documentation.value()));
            if (documentation.required()) {
                definition.withArray("/required").add(name);
            }
        }
        properties.set(name, property);
    }

    private static @Nullable ApiModelProperty getterAnnotation(Class<?> type, Field javaField) {
        String suffix = capitalize(javaField.getName());
        for (Method method : type.getDeclaredMethods()) {
            boolean getter =
                    method.getParameterCount() == 0
                            && (method.getName().equalsIgnoreCase("get" + suffix)
                                    || method.getName().equalsIgnoreCase("is" + suffix));
            if (getter && method.isAnnotationPresent(ApiModelProperty.class)) {
                return method.getAnnotation(ApiModelProperty.class);
            }
        }
        return null;
    }

    private ObjectNode schema(Type type) {
        ObjectNode schema = JsonNodeFactory.instance.objectNode();
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            if (generic.getRawType() == List.class) {
                schema.put("type", "array").set("items", schema(arguments[0]));
            } else {
                schema.put("type", "object").set("additionalProperties", schema(arguments[1]));
            }
            return schema;
        }
        Class<?> rawType = (Class<?>) type;
        String[] scalar = SCALARS.get(rawType);
        if (scalar != null) {
            schema.put("type", scalar[0]);
            if (!scalar[1].isEmpty()) {
                schema.put("format", scalar[1]);
            }
            return schema;
        }
        if (rawType == Object.class) {
            return schema;
        }
        pendingClasses.add(rawType);
        return schema.put("$ref", definitionOf(rawType));
    }

    /** Truncates a description to the length limit, at the end of a sentence if possible. */
    private static String truncateDescription(String text) {
        String line = text.replaceAll("\\s+", " ").strip();
        if (line.length() <= MAX_DESCRIPTION_LENGTH) {
            return line;
        }
        int end = line.lastIndexOf(". ", MAX_DESCRIPTION_LENGTH);
        return end > 0
                ? line.substring(0, end + 1)
                : line.substring(0, line.lastIndexOf(' ', MAX_DESCRIPTION_LENGTH)) + " …";
    }
}
