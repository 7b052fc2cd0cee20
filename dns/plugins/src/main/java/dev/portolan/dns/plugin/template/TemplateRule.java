package dev.portolan.dns.plugin.template;

import com.google.re2j.Pattern;

import dev.portolan.dns.expression.CompiledExpression;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;

import java.util.List;
import java.util.Optional;

/**
 * A parsed {@code template} directive.
 *
 * @param recordClass the query class to match, or ANY
 * @param type the query type to match, or ANY
 * @param patterns the query name must match one of these; an empty list matches all names
 * @param variables the {@code var} lines, evaluated in order
 * @param conditions the {@code expr} lines, which must all be true
 * @param extendedError the Extended DNS Error to attach, if any
 * @param fallthrough the zones in which a query passes on if no pattern matches or a condition is
 *     false
 */
record TemplateRule(
        int recordClass,
        int type,
        List<DomainName> zones,
        List<Pattern> patterns,
        List<Variable> variables,
        List<CompiledExpression<TemplateMatch>> conditions,
        List<RecordTemplate> answers,
        List<RecordTemplate> authority,
        List<RecordTemplate> additional,
        int rcode,
        Optional<EdnsOption> extendedError,
        List<DomainName> fallthrough) {
    TemplateRule {
        zones = List.copyOf(zones);
        patterns = List.copyOf(patterns);
        variables = List.copyOf(variables);
        conditions = List.copyOf(conditions);
        answers = List.copyOf(answers);
        authority = List.copyOf(authority);
        additional = List.copyOf(additional);
        fallthrough = List.copyOf(fallthrough);
    }

    record Variable(String name, CompiledExpression<TemplateMatch> value) {}
}
