package dev.portolan.dns.plugin.template;

import com.google.re2j.Pattern;

import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.expression.Expression;
import dev.portolan.dns.expression.ExpressionException;
import dev.portolan.dns.expression.Kind;
import dev.portolan.dns.expression.QueryVocabulary;
import dev.portolan.dns.expression.Vocabulary;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.template.Functions;
import dev.portolan.dns.template.Template;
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
 * Parses the Corefile directive {@code template CLASS TYPE [ZONES...] { match REGEX...; var NAME EXPRESSION; expr EXPRESSION; answer|additional|authority RECORD...; rcode CODE; ederror CODE [TEXT]; fallthrough [ZONES...] }}.
 */
public final class TemplateSetup implements PluginSetup {
    private static final Vocabulary<Match> VOCABULARY =
            QueryVocabulary.of(Match::request)
                    .function(
                            "group",
                            List.of(Kind.ANY),
                            Kind.STRING,
                            (match, arguments) -> match.group(arguments.getFirst()));
    private static final Functions FUNCTIONS =
            Functions.COMMON.and("parseInt", TemplateSetup::parseInt);
    private static final int HIGHEST_ERROR = 0xffff;

    @Override
    public String name() {
        return TemplatePlugin.NAME;
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<Definition> definitions = new ArrayList<>();
        for (Directive directive : input.directives()) {
            definitions.add(new Reader(directive, input).read());
        }
        var metrics = new TemplateMetrics(input.services().registry(), input.parts().viewName());
        return Optional.of(new TemplatePlugin(definitions, metrics));
    }

    /**
 * Implements the template function {@code parseInt TEXT BASE BITS}, which parses an unsigned integer.
 */
    private static Object parseInt(List<Object> arguments) {
        if (arguments.size() == 3
                && arguments.get(0) instanceof String digits
                && arguments.get(1) instanceof Long base
                && arguments.get(2) instanceof Long bits) {
            try {
                long number = Long.parseUnsignedLong(digits, base.intValue());
                if (bits >= 64 || number >>> bits == 0) {
                    return number;
                }
            } catch (NumberFormatException e) {
                throw new TemplateException("parseInt: \"" + digits + "\" is not a number");
            }
            throw new TemplateException("parseInt: " + digits + " has more than " + bits + " bits");
        }
        throw new TemplateException("parseInt takes a string, a base and a number of bits");
    }

    /**
 * Parses a single directive.
 */
    private static final class Reader {
        private final Directive directive;
        private final SetupInput input;
        private final List<Pattern> patterns = new ArrayList<>();
        private final List<Definition.Variable> variables = new ArrayList<>();
        private final List<Expression<Match>> conditions = new ArrayList<>();
        private final List<RecordTemplate> answers = new ArrayList<>();
        private final List<RecordTemplate> authority = new ArrayList<>();
        private final List<RecordTemplate> additional = new ArrayList<>();
        private Vocabulary<Match> vocabulary = VOCABULARY;
        private int code = ResponseCode.NOERROR;
        private Optional<EdnsOption> error = Optional.empty();
        private List<DomainName> fallthrough = List.of();

        Reader(Directive directive, SetupInput input) {
            this.directive = directive;
            this.input = input;
        }

        Definition read() {
            List<Token> args = directive.args();
            if (args.size() < 2) {
                throw directive.wrongArguments();
            }
            Token recordClass = args.get(0);
            Token type = args.get(1);
            directive.block().forEach(this::read);
            return new Definition(
                    RecordClass.named(recordClass.text())
                            .orElseThrow(() -> invalid(recordClass, "query class")),
                    RecordType.named(type.text()).orElseThrow(() -> invalid(type, "RR type")),
                    input.zonesOrBlock(args.subList(2, args.size())),
                    patterns,
                    variables,
                    conditions,
                    answers,
                    authority,
                    additional,
                    code,
                    error,
                    fallthrough);
        }

        private void read(Directive line) {
            switch (line.word()) {
                case "match" -> some(line).forEach(word -> patterns.add(Words.pattern(word)));
                case "var" -> variable(line);
                case "expr" -> conditions.add(expression(line, some(line)));
                case "answer" -> records(line, answers);
                case "authority" -> records(line, authority);
                case "additional" -> records(line, additional);
                case "rcode" -> {
                    line.onlyWord();
                    Token word = line.args().getFirst();
                    code =
                            ResponseCode.named(word.text())
                                    .orElseThrow(() -> invalid(word, "response code"));
                }
                case "ederror" -> error = Optional.of(error(line));
                case "fallthrough" -> fallthrough = input.zonesOrAll(line.args());
                case "upstream" -> {
                    // Accepted for old Corefiles. CNAMEs are always followed.
                }
                default -> throw directive.unknown(line);
            }
        }

        private static List<Token> some(Directive line) {
            if (line.args().isEmpty()) {
                throw line.wrongArguments();
            }
            return line.args();
        }

        private void variable(Directive line) {
            if (line.args().size() < 2) {
                throw line.wrongArguments();
            }
            String name = line.args().getFirst().text();
            if (!name.matches("[A-Za-z_][A-Za-z0-9_]*")) {
                throw line.problem("\"" + name + "\" is not a valid variable name");
            }
            if (vocabulary.has(name)) {
                throw line.problem("\"" + name + "\" is already defined as a function or variable");
            }
            List<Token> words = line.args().subList(1, line.args().size());
            Expression<Match> value = expression(line, words);
            variables.add(new Definition.Variable(name, value));
            vocabulary = vocabulary.variable(name, value.kind(), match -> match.variable(name));
        }

        private Expression<Match> expression(Directive line, List<Token> words) {
            try {
                return Expression.compile(
                        String.join(" ", words.stream().map(Token::text).toList()), vocabulary);
            } catch (ExpressionException e) {
                throw line.problem(String.valueOf(e.getMessage()));
            }
        }

        private static void records(Directive line, List<RecordTemplate> templates) {
            for (Token word : some(line)) {
                try {
                    templates.add(new RecordTemplate(Template.compile(word.text(), FUNCTIONS)));
                } catch (TemplateException e) {
                    throw Words.problem(word, "could not compile template: " + e.getMessage());
                }
            }
        }

        private static EdnsOption error(Directive line) {
            List<Token> args = some(line);
            if (args.size() > 2) {
                throw line.wrongArguments();
            }
            return EdnsOption.extendedError(
                    Words.number(args.getFirst(), 0, HIGHEST_ERROR),
                    args.size() > 1 ? args.getLast().text() : "");
        }

        private static CorefileException invalid(Token word, String what) {
            return Words.problem(word, "invalid " + what + " " + word.text());
        }
    }
}
