package dev.portolan.api.validation;

import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.SchemaValidator;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;

/** The errors and warnings of one validation, without repetitions, and limited in number. */
final class Findings {
    private final Set<StatusCause> causes = new LinkedHashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    void add(Supplier<StatusCause> cause) {
        if (causes.size() < SchemaValidator.MAX_PROBLEMS) {
            causes.add(cause.get());
        }
    }

    void warn(String warning) {
        if (warnings.size() < SchemaValidator.MAX_PROBLEMS) {
            warnings.add(warning);
        }
    }

    Set<StatusCause> causes() {
        return causes;
    }

    Set<String> warnings() {
        return warnings;
    }
}
