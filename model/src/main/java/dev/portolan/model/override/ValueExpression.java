package dev.portolan.model.override;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

import dev.portolan.interpreters.cel.CelEnvironment;
import dev.portolan.interpreters.cel.CelException;
import dev.portolan.interpreters.cel.CelProgram;
import dev.portolan.interpreters.cel.CelProgramCache;

/**
 * A CEL expression that computes a value for one member from the variables {@code cluster} ({@link
 * MemberVariables}) and {@code object}, the template before any override. Thread-safe.
 */
public record ValueExpression(@JsonValue String text) {
    static final String MEMBER = "cluster";
    static final String OBJECT = "object";

    private static final int MAX_CACHED_CHARACTERS = 200_000;
    private static final CelEnvironment ENVIRONMENT =
            CelEnvironment.kubernetes()
                    .withVariable(MEMBER, MemberVariables.TYPE)
                    .withVariable(OBJECT);

    /** Compiled programs by source text, so that a decoded rule is a plain value. */
    private static final CelProgramCache PROGRAMS =
            new CelProgramCache(ENVIRONMENT, MAX_CACHED_CHARACTERS);

    /**
     * @throws IllegalArgumentException with the position and the reason, if the text does not
     *     compile
     */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public ValueExpression {
        try {
            PROGRAMS.compile(text);
        } catch (CelException e) {
            throw new IllegalArgumentException(
                    "is not a valid CEL expression: " + e.getMessage(), e);
        }
    }

    /** Returns true if the result may differ between members. */
    public boolean readsMember() {
        return program().references(MEMBER);
    }

    CelProgram program() {
        return PROGRAMS.compile(text);
    }
}
