package dev.portolan.dns.plugin.template;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;

import dev.portolan.dns.expression.CompiledExpression;
import dev.portolan.dns.expression.ExpressionException;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.template.TemplateException;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordClass;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@code template} plugin: answers a query from the Go templates of the first {@code template}
 * directive that matches it. If a directive covers the query's class, type and zone but its
 * patterns or conditions do not match, the response is SERVFAIL unless {@code fallthrough} applies.
 */
final class TemplatePlugin implements Plugin {
    static final String NAME = "template";

    private final List<TemplateRule> rules;
    private final TemplateMetrics metrics;

    TemplatePlugin(List<TemplateRule> rules, TemplateMetrics metrics) {
        this.rules = List.copyOf(rules);
        this.metrics = metrics;
    }

    @Override
    public String name() {
        return NAME;
    }

    /** Resolving a CNAME target may reach a server block that forwards upstream. */
    @Override
    public boolean mayBlock() {
        return rules.stream()
                .flatMap(rule -> rule.answers().stream())
                .anyMatch(RecordTemplate::mayBeCname);
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        DomainName name = request.query().name();
        for (TemplateRule rule : rules) {
            Optional<DomainName> zone = matchingZone(rule, request.query());
            if (zone.isEmpty()) {
                continue;
            }
            Optional<TemplateMatch> match;
            try {
                match = match(rule, request, zone.get());
            } catch (ExpressionException e) {
                return Reply.failure(ResponseCode.SERVFAIL, NAME, String.valueOf(e.getMessage()));
            }
            if (match.isPresent()) {
                return answer(rule, match.get());
            }
            if (rule.fallthrough().stream().noneMatch(name::isWithin)) {
                return Reply.failure(ResponseCode.SERVFAIL, NAME, "");
            }
        }
        return next.handle(request);
    }

    /**
     * Returns the rule's longest zone that contains the query name, or empty if the class, type or
     * zone does not match.
     */
    private static Optional<DomainName> matchingZone(TemplateRule rule, Query query) {
        if (!matchesOrAny(rule.recordClass(), query.recordClass(), RecordClass.ANY)
                || !matchesOrAny(rule.type(), query.type(), RecordType.ANY)) {
            return Optional.empty();
        }
        return query.name().closestZone(rule.zones());
    }

    private static boolean matchesOrAny(int configured, int queried, int any) {
        return configured == any || queried == any || configured == queried;
    }

    private static Optional<TemplateMatch> match(
            TemplateRule rule, Request request, DomainName zone) {
        Query query = request.query();
        int type = query.type() == RecordType.ANY ? rule.type() : query.type();
        int recordClass =
                query.recordClass() == RecordClass.ANY ? rule.recordClass() : query.recordClass();
        Query effectiveQuery = query.withQuestion(query.name(), type).withClass(recordClass);
        if (rule.patterns().isEmpty()) {
            return evaluateConditions(
                    rule, TemplateMatch.withoutPattern(request, zone.lowerCase(), effectiveQuery));
        }
        String name = query.name().lowerCase();
        for (Pattern pattern : rule.patterns()) {
            Matcher matcher = pattern.matcher(name);
            if (matcher.find()) {
                return evaluateConditions(
                        rule, TemplateMatch.of(request, zone.lowerCase(), effectiveQuery, matcher));
            }
        }
        return Optional.empty();
    }

    /** Evaluates the rule's variables, and returns the match if all conditions are true. */
    private static Optional<TemplateMatch> evaluateConditions(
            TemplateRule rule, TemplateMatch match) {
        for (TemplateRule.Variable variable : rule.variables()) {
            match.setVariable(variable.name(), variable.value().evaluate(match));
        }
        for (CompiledExpression<TemplateMatch> condition : rule.conditions()) {
            if (!Boolean.TRUE.equals(condition.evaluate(match))) {
                return Optional.empty();
            }
        }
        return Optional.of(match);
    }

    private Reply answer(TemplateRule rule, TemplateMatch match) {
        metrics.countMatch(match);
        if (rule.rcode() == ResponseCode.SERVFAIL) {
            return Reply.failure(ResponseCode.SERVFAIL, NAME, "");
        }
        try {
            List<ResourceRecord> answers = new ArrayList<>();
            boolean truncated = false;
            for (RecordTemplate template : rule.answers()) {
                ResourceRecord record = render(template, match, "answer");
                answers.add(record);
                truncated |= followCname(record, match.request(), answers);
            }
            Reply reply =
                    Reply.empty(rule.rcode(), HeaderFlags.AUTHORITATIVE, NAME, "")
                            .withSections(
                                    answers,
                                    renderAll(rule.authority(), match, "authority"),
                                    renderAll(rule.additional(), match, "additional"))
                            .withFlag(HeaderFlags.TRUNCATED, truncated);
            return rule.extendedError().map(reply::with).orElse(reply);
        } catch (IOException | TemplateException e) {
            return Reply.failure(ResponseCode.SERVFAIL, NAME, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Appends the records of a CNAME's target for A and AAAA queries. Returns true if that lookup
     * was truncated.
     */
    private static boolean followCname(
            ResourceRecord record, Request request, List<ResourceRecord> answers) {
        int type = request.query().type();
        if (record.type() != RecordType.CNAME
                || (type != RecordType.A && type != RecordType.AAAA)) {
            return false;
        }
        Reply targetReply = request.lookup(record.target().orElseThrow(), type);
        answers.addAll(targetReply.answers());
        return targetReply.truncated();
    }

    private List<ResourceRecord> renderAll(
            List<RecordTemplate> templates, TemplateMatch match, String section)
            throws IOException {
        List<ResourceRecord> records = new ArrayList<>(templates.size());
        for (RecordTemplate template : templates) {
            records.add(render(template, match, section));
        }
        return records;
    }

    private ResourceRecord render(RecordTemplate template, TemplateMatch match, String section)
            throws IOException {
        try {
            return template.render(match);
        } catch (TemplateException e) {
            metrics.countTemplateFailure(match, section, template);
            throw e;
        } catch (IOException e) {
            metrics.countRecordFailure(match, section, template);
            throw e;
        }
    }
}
