package dev.portolan.interpreters.cel;

import com.google.common.base.Splitter;

import dev.cel.common.CelOverloadDecl;
import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.OptionalType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.TypeParamType;

import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One overload of a library function: its signature for the type check, and its body.
 *
 * <p>A signature reads {@code string.find(string): string} for a method, and {@code
 * sets::contains(list<A>, list<A>): bool} for a global function, whose namespace ends in {@code
 * ::}. {@code A} is a type parameter, and an unknown name is an opaque type.
 */
public final class CelOverload {
    private static final Pattern SIGNATURE =
            Pattern.compile("(?:([^(]+)\\.)?([\\w:@]+)\\((.*)\\): (.+)");

    /** The implementation. It charges for all work beyond one pass over its string arguments. */
    @FunctionalInterface
    public interface Body {
        /**
         * Returns the result.
         *
         * @throws CelException if there is none
         */
        Object apply(Arguments arguments);
    }

    /** The arguments of a call, which have the declared types. The receiver comes first. */
    public record Arguments(List<Object> values, CelBudget budget) {
        public Object get(int index) {
            return values.get(index);
        }

        public <T> T get(int index, Class<T> type) {
            return type.cast(values.get(index));
        }

        public String text(int index) {
            return get(index, String.class);
        }

        long integer(int index) {
            return get(index, Long.class);
        }

        List<?> list(int index) {
            return (List<?>) values.get(index);
        }
    }

    private final String function;
    private final CelOverloadDecl declaration;
    private final Body body;

    CelOverload(String signature, Body body) {
        Matcher parts = SIGNATURE.matcher(signature);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not a signature: " + signature);
        }
        List<CelType> parameters =
                Stream.concat(
                                Stream.ofNullable(parts.group(1)),
                                Splitter.on(", ").omitEmptyStrings().splitToStream(parts.group(3)))
                        .map(CelOverload::type)
                        .toList();
        CelType result = type(parts.group(4));
        this.function = parts.group(2).replace("::", ".");
        this.declaration =
                parts.group(1) == null
                        ? CelOverloadDecl.newGlobalOverload(signature, result, parameters)
                        : CelOverloadDecl.newMemberOverload(signature, result, parameters);
        this.body = body;
    }

    private static CelType type(String name) {
        int open = name.indexOf('<');
        Supplier<CelType> inner = () -> type(name.substring(open + 1, name.length() - 1));
        return switch (open < 0 ? name : name.substring(0, open)) {
            case "list" -> ListType.create(inner.get());
            case "map" -> MapType.create(SimpleType.STRING, inner.get());
            case "optional" -> OptionalType.create(inner.get());
            case "A" -> TypeParamType.create(name);
            case "dyn" -> SimpleType.DYN;
            case "bool" -> SimpleType.BOOL;
            case "int" -> SimpleType.INT;
            case "uint" -> SimpleType.UINT;
            case "double" -> SimpleType.DOUBLE;
            case "string" -> SimpleType.STRING;
            case "bytes" -> SimpleType.BYTES;
            case "duration" -> SimpleType.DURATION;
            case "timestamp" -> SimpleType.TIMESTAMP;
            default -> OpaqueType.create(name);
        };
    }

    String function() {
        return function;
    }

    CelOverloadDecl declaration() {
        return declaration;
    }

    Body body() {
        return body;
    }

    /** Returns true if the values have the declared types. Elements are not looked at. */
    boolean accepts(List<Object> values) {
        List<CelType> parameters = declaration.parameterTypes();
        if (parameters.size() != values.size()) {
            return false;
        }
        for (int i = 0; i < values.size(); i++) {
            CelType type = parameters.get(i);
            if (!type.kind().isDyn()
                    && !type.kind().isTypeParam()
                    && !type.name().equals(CelValues.typeName(values.get(i)))) {
                return false;
            }
        }
        return true;
    }
}
