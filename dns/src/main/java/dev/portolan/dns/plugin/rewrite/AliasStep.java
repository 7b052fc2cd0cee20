package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Flags;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@code rewrite cname} rule: replaces the target of a matching CNAME, resolves the new target, and drops the records of the old one.
 */
record AliasStep(NamePattern pattern, Replacement replacement) implements Rule.Step {
    @Override
    public Optional<ReplyChange> apply(Draft draft) {
        Request asked = draft.request().withQuery(draft.query());
        return Optional.of(reply -> changed(reply, asked));
    }

    private Reply changed(Reply reply, Request asked) {
        List<ResourceRecord> answers = new ArrayList<>();
        for (ResourceRecord record : reply.answers()) {
            Optional<DomainName> target =
                    record.type() == RecordType.CNAME
                            ? record.target()
                                    .flatMap(old -> pattern.renamed(new Subject(old), replacement))
                            : Optional.empty();
            if (target.isPresent()) {
                answers.add(record.withTarget(target.get()));
                Reply further = asked.ask(target.get(), asked.query().type());
                answers.addAll(further.answers());
                return reply.withSections(answers, reply.authority(), reply.additional())
                        .with(Flags.TRUNCATED, further.truncated());
            }
            answers.add(record);
        }
        return reply;
    }
}
