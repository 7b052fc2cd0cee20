package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@code rewrite cname} rule: replaces the target of a matching CNAME, resolves the new target,
 * and drops the records of the old one.
 */
record CnameRewrite(RewritePattern pattern, NameReplacement replacement)
        implements RewriteRule.Operation {
    @Override
    public Optional<ResponseRewrite> apply(RewriteState state) {
        Request request = state.request().withQuery(state.query());
        return Optional.of(reply -> rewriteTarget(reply, request));
    }

    private Reply rewriteTarget(Reply reply, Request request) {
        List<ResourceRecord> answers = new ArrayList<>();
        for (ResourceRecord record : reply.answers()) {
            Optional<DomainName> target =
                    record.type() == RecordType.CNAME
                            ? record.target()
                                    .flatMap(oldTarget ->
                                            pattern.replace(
                                                    new MatchableName(oldTarget), replacement))
                            : Optional.empty();
            if (target.isPresent()) {
                answers.add(record.withTarget(target.get()));
                Reply targetReply = request.lookup(target.get(), request.query().type());
                answers.addAll(targetReply.answers());
                return reply.withSections(answers, reply.authority(), reply.additional())
                        .withFlag(HeaderFlags.TRUNCATED, targetReply.truncated());
            }
            answers.add(record);
        }
        return reply;
    }
}
