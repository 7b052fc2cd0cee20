package dev.portolan.interpreters.cel;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.CelValidationResult;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerBuilder;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.extensions.CelExtensions;
import dev.cel.extensions.CelListsExtensions;
import dev.cel.parser.CelStandardMacro;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The variables and functions that an expression may use. Immutable and thread-safe.
 *
 * {@snippet :
 * CelProgram rule = CelEnvironment.kubernetes().withVariable("self").compile("self.replicas < 5");
 * boolean valid = rule.evaluateBoolean(Map.of("self", json), new CelBudget(CelBudget.REQUEST_UNITS));
 * }
 */
public final class CelEnvironment {
    /** The longest expression. The time of the type check grows with the square of the length. */
    public static final int MAX_CHARACTERS = 10_000;

    private static final int MAX_DEPTH = 100;

    /** The nesting limit of the standard environment, which placement policies use. */
    private static final int MAX_STANDARD_DEPTH = 32;

    /** Each map with a computed key can double the size of a type, and so the time of the check. */
    private static final int MAX_COMPUTED_MAPS = 10;

    private static final CelOptions OPTIONS =
            CelOptions.current().enableHeterogeneousNumericComparisons(true).build();

    private static final CelEnvironment STANDARD =
            new CelEnvironment(Syntax.STANDARD, Map.of(), Map.of());

    private static final CelEnvironment KUBERNETES =
            new CelEnvironment(Syntax.KUBERNETES, Map.of(), Map.of())
                    .withFunctions(StringFunctions::addTo)
                    .withFunctions(ListFunctions::addTo)
                    .withFunctions(QuantityFunctions::addTo)
                    .withFunctions(UrlFunctions::addTo)
                    .withFunctions(NetworkFunctions::addTo)
                    .withFunctions(FormatFunctions::addTo)
                    .withFunctions(SemverFunctions::addTo);

    private enum Syntax {
        STANDARD,
        KUBERNETES,
        WITH_BINDINGS
    }

    private final Syntax syntax;
    private final Map<String, ValueType> variables;
    private final Map<String, List<CelOverload>> functions;

    private CelEnvironment(
            Syntax syntax,
            Map<String, ValueType> variables,
            Map<String, List<CelOverload>> functions) {
        this.syntax = syntax;
        this.variables = Map.copyOf(variables);
        this.functions = Map.copyOf(functions);
    }

    /** Returns the language of the CEL specification, without extensions. */
    public static CelEnvironment standard() {
        return STANDARD;
    }

    /** Returns the language with the extensions and libraries of Kubernetes 1.34. */
    public static CelEnvironment kubernetes() {
        return KUBERNETES;
    }

    /** Adds the macro {@code cel.bind} to the language of Kubernetes. */
    CelEnvironment withBindings() {
        return new CelEnvironment(Syntax.WITH_BINDINGS, variables, functions);
    }

    /** Adds a variable of any type. */
    public CelEnvironment withVariable(String name) {
        return withVariable(name, ValueType.DYN);
    }

    public CelEnvironment withVariable(String name, ValueType type) {
        var all = new HashMap<>(variables);
        all.put(name, type);
        return new CelEnvironment(syntax, all, functions);
    }

    public CelEnvironment withFunctions(Consumer<CelLibrary> additions) {
        var library = new CelLibrary(functions);
        additions.accept(library);
        return new CelEnvironment(syntax, variables, library.functions());
    }

    /**
     * Parses and type-checks an expression. This takes about a millisecond, so keep the result.
     *
     * @throws CelException with the position and the reason, if the text does not compile
     */
    public CelProgram compile(String text) {
        return new CelProgram(text, check(text), variables, functions);
    }

    /**
     * Compiles an expression of a Kubernetes kind, and refuses what kube-apiserver refuses.
     *
     * @throws CelException with the reason
     */
    public CelProgram compileStrictly(String text) {
        CelAbstractSyntaxTree checked = check(text);
        new StrictCheck(checked).run();
        return new CelProgram(text, checked, variables, functions);
    }

    private CelAbstractSyntaxTree check(String text) {
        CelCompiler compiler = newCompiler();
        CelAbstractSyntaxTree parsed = parse(compiler, text);
        var nodes = CelNavigableAst.fromAst(parsed).getRoot().allNodes();
        if (nodes.filter(node -> isComputedMap(node.expr())).count() > MAX_COMPUTED_MAPS) {
            throw new CelException(
                    "an expression may build at most "
                            + MAX_COMPUTED_MAPS
                            + " maps with computed keys or none");
        }
        return syntaxTree(compiler.check(parsed));
    }

    /**
     * Parses an expression without checking it, for a static analysis.
     *
     * @throws CelException with the position and the reason, if the text is malformed
     */
    public CelExpr parse(String text) {
        return parse(newCompiler(), text).getExpr();
    }

    private static CelAbstractSyntaxTree parse(CelCompiler compiler, String text) {
        if (text.length() > MAX_CHARACTERS) {
            throw new CelException(
                    "an expression may have at most "
                            + MAX_CHARACTERS
                            + " characters, not "
                            + text.length());
        }
        return syntaxTree(compiler.parse(text));
    }

    private static CelAbstractSyntaxTree syntaxTree(CelValidationResult result) {
        try {
            return result.getAst();
        } catch (CelValidationException e) {
            throw new CelException(String.valueOf(e.getMessage()));
        }
    }

    private static boolean isComputedMap(CelExpr expr) {
        return switch (expr.getKind()) {
            // The keys of an empty map take the type with which it is used.
            case MAP ->
                    expr.map().entries().isEmpty()
                            || expr.map().entries().stream()
                                    .anyMatch(entry ->
                                            entry.key().getKind()
                                                    != CelExpr.ExprKind.Kind.CONSTANT);
            case CALL -> expr.call().function().equals(Evaluation.MAP_INSERT);
            default -> false;
        };
    }

    private CelCompiler newCompiler() {
        var types = new DeclaredTypes();
        boolean extendedSyntax = syntax != Syntax.STANDARD;
        CelCompilerBuilder builder =
                CelCompilerFactory.standardCelCompilerBuilder()
                        .setOptions(
                                OPTIONS.toBuilder()
                                        .enableOptionalSyntax(extendedSyntax)
                                        .maxParseRecursionDepth(
                                                extendedSyntax ? MAX_DEPTH : MAX_STANDARD_DEPTH)
                                        .build())
                        .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
                        .setTypeProvider(types);
        if (extendedSyntax) {
            builder.addLibraries(
                    CelExtensions.optional(),
                    CelExtensions.comprehensions(),
                    CelExtensions.lists(CelListsExtensions.Function.SORT_BY));
        }
        if (syntax == Syntax.WITH_BINDINGS) {
            builder.addLibraries(CelExtensions.bindings());
        }
        variables.forEach((name, type) -> builder.addVar(name, types.declare(type)));
        functions.forEach((name, overloads) ->
                builder.addFunctionDeclarations(
                        CelFunctionDecl.newFunctionDeclaration(
                                name, overloads.stream().map(CelOverload::declaration).toList())));
        return builder.build();
    }
}
