package dev.portolan.dns.plugin.template;

import com.google.re2j.Pattern;

import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.expression.CompiledExpression;
import dev.portolan.dns.expression.ExpressionEnvironment;
import dev.portolan.dns.expression.ExpressionException;
import dev.portolan.dns.expression.QueryFunctions;
import dev.portolan.dns.expression.ValueKind;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.template.GoTemplate;
import dev.portolan.dns.template.GoTemplateFunctions;
import dev.portolan.dns.template.TemplateException;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.RecordClass;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResponseCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code template CLASS TYPE [ZONES...] { match REGEX...; var NAME
 * EXPRESSION; expr EXPRESSION; answer|additional|authority RECORD...; rcode CODE; ederror CODE
 * [TEXT]; fallthrough [ZONES...] }}.
 */
public final class TemplateSetup implements PluginSetup {
    private static final ExpressionEnvironment<TemplateMatch> BASE_ENVIRONMENT =
            QueryFunctions.environment(TemplateMatch::request)
                    .withFunction(
                            "group",
                            List.of(ValueKind.ANY),
                            ValueKind.STRING,
                            (match, arguments) -> match.group(arguments.getFirst()));
    private static final GoTemplateFunctions FUNCTIONS =
            GoTemplateFunctions.BUILT_IN.withFunction("parseInt", TemplateSetup::parseInt);
    private static final int MAX_EXTENDED_ERROR_CODE = 0xffff;

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<TemplateRule> rules = new ArrayList<>();
        for (Directive directive : input.directives()) {
            rules.add(new RuleParser(directive, input).parse());
        }
        var metrics = new TemplateMetrics(input.services().registry(), input.context().viewName());
        return Optional.of(new TemplatePlugin(rules, metrics));
    }

    /**
     * Implements the template function {@code parseInt TEXT BASE BITS}, which parses an unsigned
     * integer.
     */
    private static Object parseInt(List<Object> arguments) {
        if (arguments.size() == 3
                && arguments.get(0) instanceof String digits
                && arguments.get(1) instanceof Long base
                && arguments.get(2) instanceof Long bits) {
            try {
                long number = Long.parseUnsignedLong(digits, base.intValue());
                if (bits == 0 || bits >= 64 || number >>> bits == 0) {
                    return number;
                }
            } catch (NumberFormatException e) {
                throw new TemplateException("parseInt: \"" + digits + "\" is not a number");
            }
            throw new TemplateException("parseInt: " + digits + " has more than " + bits + " bits");
        }
        throw new TemplateException("parseInt takes a string, a base and a number of bits");
    }

    /** Parses a single directive. */
    private static final class RuleParser {
        private final Directive directive;
        private final SetupInput input;
        private final List<Pattern> patterns = new ArrayList<>();
        private final List<TemplateRule.Variable> variables = new ArrayList<>();
        private final List<CompiledExpression<TemplateMatch>> conditions = new ArrayList<>();
        private final List<RecordTemplate> answers = new ArrayList<>();
        private final List<RecordTemplate> authority = new ArrayList<>();
        private final List<RecordTemplate> additional = new ArrayList<>();
        private ExpressionEnvironment<TemplateMatch> environment = BASE_ENVIRONMENT;
        private int rcode = ResponseCode.NOERROR;
        private Optional<EdnsOption> extendedError = Optional.empty();
        private List<DomainName> fallthrough = List.of();

        RuleParser(Directive directive, SetupInput input) {
            this.directive = directive;
            this.input = input;
        }

        TemplateRule parse() {
            List<CorefileToken> args = directive.args();
            directive.requireMinArgs(2);
            CorefileToken recordClass = args.get(0);
            CorefileToken type = args.get(1);
            directive.block().forEach(this::parseOption);
            return new TemplateRule(
                    RecordClass.parse(recordClass.text())
                            .orElseThrow(() -> invalid(recordClass, "query class")),
                    RecordType.parse(type.text()).orElseThrow(() -> invalid(type, "RR type")),
                    input.zonesOrBlock(directive.argsFrom(2)),
                    patterns,
                    variables,
                    conditions,
                    answers,
                    authority,
                    additional,
                    rcode,
                    extendedError,
                    fallthrough);
        }

        private void parseOption(Directive line) {
            switch (line.keyword()) {
                case "match" ->
                        requireArguments(line)
                                .forEach(token -> patterns.add(DirectiveArguments.pattern(token)));
                case "var" -> parseVariable(line);
                case "expr" -> conditions.add(compileExpression(line, requireArguments(line)));
                case "answer" -> compileRecords(line, answers);
                case "authority" -> compileRecords(line, authority);
                case "additional" -> compileRecords(line, additional);
                case "rcode" -> {
                    CorefileToken token = line.singleToken();
                    rcode =
                            ResponseCode.parse(token.text())
                                    .orElseThrow(() -> invalid(token, "response code"));
                }
                case "ederror" -> extendedError = Optional.of(parseExtendedError(line));
                case "fallthrough" -> fallthrough = input.zonesOrAll(line.args());
                case "upstream" -> {
                    // Accepted for old Corefiles. CNAMEs are always followed.
                }
                default -> throw line.unknownProperty();
            }
        }

        private static List<CorefileToken> requireArguments(Directive line) {
            line.requireMinArgs(1);
            return line.args();
        }

        private void parseVariable(Directive line) {
            line.requireMinArgs(2);
            String name = line.args().getFirst().text();
            if (!name.matches("[A-Za-z_][A-Za-z0-9_]*")) {
                throw line.error("\"" + name + "\" is not a valid variable name");
            }
            if (environment.defines(name)) {
                throw line.error(
                        "\"" + name + "\" is already defined as a keyword, function or variable");
            }
            List<CorefileToken> tokens = line.argsFrom(1);
            CompiledExpression<TemplateMatch> value = compileExpression(line, tokens);
            variables.add(new TemplateRule.Variable(name, value));
            environment =
                    environment.withVariable(name, value.kind(), match -> match.variable(name));
        }

        private CompiledExpression<TemplateMatch> compileExpression(
                Directive line, List<CorefileToken> tokens) {
            try {
                return CompiledExpression.compile(
                        String.join(" ", tokens.stream().map(CorefileToken::text).toList()),
                        environment);
            } catch (ExpressionException e) {
                throw line.error(String.valueOf(e.getMessage()));
            }
        }

        private static void compileRecords(Directive line, List<RecordTemplate> templates) {
            for (CorefileToken token : requireArguments(line)) {
                try {
                    templates.add(new RecordTemplate(GoTemplate.compile(token.text(), FUNCTIONS)));
                } catch (TemplateException e) {
                    throw token.error("could not compile template: " + e.getMessage());
                }
            }
        }

        private static EdnsOption parseExtendedError(Directive line) {
            line.requireArgs(1, 2);
            List<CorefileToken> args = line.args();
            return EdnsOption.extendedError(
                    DirectiveArguments.integer(args.getFirst(), 0, MAX_EXTENDED_ERROR_CODE),
                    args.size() > 1 ? args.getLast().text() : "");
        }

        private static CorefileException invalid(CorefileToken token, String description) {
            return token.error("invalid " + description + " " + token.text());
        }
    }
}
