package dev.portolan.dns.plugin.template;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;

import dev.portolan.dns.expression.Expression;
import dev.portolan.dns.expression.ExpressionException;
import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.template.TemplateException;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Flags;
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
 * The {@code template} plugin: answers a query from the first {@code template} directive that matches it.
 */
final class TemplatePlugin implements Plugin {
    static final String NAME = "template";

    private final List<Definition> definitions;
    private final TemplateMetrics metrics;

    TemplatePlugin(List<Definition> definitions, TemplateMetrics metrics) {
        this.definitions = List.copyOf(definitions);
        this.metrics = metrics;
    }

    @Override
    public String name() {
        return NAME;
    }

    /**
 * Resolving a CNAME target may reach a server block that forwards upstream.
 */
    @Override
    public boolean mayBlock() {
        return definitions.stream()
                .flatMap(definition -> definition.answers().stream())
                .anyMatch(RecordTemplate::mayBeAlias);
    }

    @Override
    public Reply serve(Request request, Handler next) {
        DomainName name = request.query().name();
        for (Definition definition : definitions) {
            Optional<DomainName> zone = zone(definition, request.query());
            if (zone.isEmpty()) {
                continue;
            }
            Optional<Match> match;
            try {
                match = match(definition, request, zone.get());
            } catch (ExpressionException e) {
                return Reply.failure(ResponseCode.SERVFAIL, NAME, String.valueOf(e.getMessage()));
            }
            if (match.isPresent()) {
                return answer(definition, match.get());
            }
            if (definition.fallthrough().stream().noneMatch(name::isWithin)) {
                return Reply.failure(ResponseCode.SERVFAIL, NAME, "");
            }
        }
        return next.handle(request);
    }

    /**
 * Returns the rule's longest zone that contains the query name, or empty if the class, type or zone does not match.
 */
    private static Optional<DomainName> zone(Definition definition, Query query) {
        if (!covers(definition.recordClass(), query.recordClass(), RecordClass.ANY)
                || !covers(definition.type(), query.type(), RecordType.ANY)) {
            return Optional.empty();
        }
        Optional<DomainName> longest = Optional.empty();
        for (DomainName zone : definition.zones()) {
            if (query.name().isWithin(zone)
                    && (longest.isEmpty() || zone.length() > longest.get().length())) {
                longest = Optional.of(zone);
            }
        }
        return longest;
    }

    private static boolean covers(int defined, int asked, int any) {
        return defined == any || asked == any || defined == asked;
    }

    private static Optional<Match> match(Definition definition, Request request, DomainName zone) {
        Query query = request.query();
        Query asked =
                query.about(
                                query.name(),
                                query.type() == RecordType.ANY ? definition.type() : query.type())
                        .inClass(
                                query.recordClass() == RecordClass.ANY
                                        ? definition.recordClass()
                                        : query.recordClass());
        if (definition.patterns().isEmpty()) {
            return wanted(definition, Match.ofAll(request, zone.lowerCase(), asked));
        }
        String name = query.name().lowerCase();
        for (Pattern pattern : definition.patterns()) {
            Matcher matcher = pattern.matcher(name);
            if (matcher.find()) {
                return wanted(definition, Match.of(request, zone.lowerCase(), asked, matcher));
            }
        }
        return Optional.empty();
    }

    /**
 * Evaluates the rule's variables, and returns the match if all conditions are true.
 */
    private static Optional<Match> wanted(Definition definition, Match match) {
        for (Definition.Variable variable : definition.variables()) {
            match.keep(variable.name(), variable.value().evaluate(match));
        }
        for (Expression<Match> condition : definition.conditions()) {
            if (!Boolean.TRUE.equals(condition.evaluate(match))) {
                return Optional.empty();
            }
        }
        return Optional.of(match);
    }

    private Reply answer(Definition definition, Match match) {
        metrics.matched(match);
        if (definition.code() == ResponseCode.SERVFAIL) {
            return Reply.failure(ResponseCode.SERVFAIL, NAME, "");
        }
        try {
            List<ResourceRecord> answers = new ArrayList<>();
            boolean truncated = false;
            for (RecordTemplate template : definition.answers()) {
                ResourceRecord record = record(template, match, "answer");
                answers.add(record);
                truncated |= follow(record, match.request(), answers);
            }
            Reply reply =
                    Reply.bare(definition.code(), Flags.AUTHORITATIVE, NAME, "")
                            .withSections(
                                    answers,
                                    records(definition.authority(), match, "authority"),
                                    records(definition.additional(), match, "additional"))
                            .with(Flags.TRUNCATED, truncated);
            return definition.error().map(reply::with).orElse(reply);
        } catch (IOException | TemplateException e) {
            return Reply.failure(ResponseCode.SERVFAIL, NAME, String.valueOf(e.getMessage()));
        }
    }

    /**
 * Appends the records of a CNAME's target for A and AAAA queries. Returns true if that lookup was truncated.
 */
    private static boolean follow(
            ResourceRecord record, Request request, List<ResourceRecord> answers) {
        int type = request.query().type();
        if (record.type() != RecordType.CNAME
                || (type != RecordType.A && type != RecordType.AAAA)) {
            return false;
        }
        Reply further = request.ask(record.target().orElseThrow(), type);
        answers.addAll(further.answers());
        return further.truncated();
    }

    private List<ResourceRecord> records(
            List<RecordTemplate> templates, Match match, String section) throws IOException {
        List<ResourceRecord> records = new ArrayList<>(templates.size());
        for (RecordTemplate template : templates) {
            records.add(record(template, match, section));
        }
        return records;
    }

    private ResourceRecord record(RecordTemplate template, Match match, String section)
            throws IOException {
        try {
            return template.record(match);
        } catch (TemplateException e) {
            metrics.templateFailed(match, section, template);
            throw e;
        } catch (IOException e) {
            metrics.recordFailed(match, section, template);
            throw e;
        }
    }
}
