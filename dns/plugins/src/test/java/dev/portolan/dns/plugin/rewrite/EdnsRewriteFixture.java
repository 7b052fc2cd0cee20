package dev.portolan.dns.plugin.rewrite;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.fixture.CorefilePlugins;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Computes the expected and actual EDNS options for a {@link RewriteCase}. */
final class EdnsRewriteFixture {
    private EdnsRewriteFixture() {}

    static List<EdnsOption> expectedOptions(RewriteCase testCase) {
        return parseOptions(testCase.field("toOpts"));
    }

    /**
     * Applies the rules in front of a stub that echoes the query's options, and returns the options
     * of the response.
     */
    static List<EdnsOption> actualOptions(RewriteCase testCase, List<String> rules) {
        boolean hasOpt = !testCase.table().equals("edns0NoOPTRevertTests");
        Query query =
                Query.of(DomainName.parse("example.com."), RecordType.A)
                        .withEdns(
                                hasOpt
                                        ? Optional.of(
                                                new Query.Edns(
                                                        4096,
                                                        0,
                                                        testCase.field("doBool").asBoolean(),
                                                        parseOptions(testCase.field("fromOpts"))))
                                        : Optional.empty());
        boolean isIpv6 = testCase.field("toOpts").path(0).path("Family").asInt() == 2;
        Request request =
                RewriteCase.request(
                        query,
                        isIpv6 ? "fe80::42:ff:feca:4c65" : RewriteCase.IPV4_CLIENT,
                        Request.InternalResolver.REFUSE_ALL);
        request.metadata().put("test/label", () -> "my-value");
        return CorefilePlugins.of("rewrite", String.join("\n", rules))
                .serve(
                        request,
                        forwarded ->
                                Reply.answer("", List.of(), List.of())
                                        .withOptions(
                                                forwarded
                                                        .query()
                                                        .edns()
                                                        .map(Query.Edns::options)
                                                        .orElse(List.of())))
                .options();
    }

    private static List<EdnsOption> parseOptions(JsonNode nodes) {
        List<EdnsOption> options = new ArrayList<>();
        for (JsonNode node : nodes) {
            JsonNode code = node.path("Code");
            if (code.asText().equals("dns.EDNS0NSID")) {
                options.add(new EdnsOption(EdnsOption.NSID, bytes(node.path("Nsid"))));
            } else if (node.has("Family")) {
                options.add(subnet(node));
            } else {
                options.add(new EdnsOption(code.asInt(), bytes(node.path("Data"))));
            }
        }
        return options;
    }

    /** Encodes a client subnet in wire format, which omits the address bytes beyond the prefix. */
    private static EdnsOption subnet(JsonNode node) {
        int bits = node.path("SourceNetmask").asInt();
        var data = new ByteArrayOutputStream();
        data.writeBytes(new byte[] {0, (byte) node.path("Family").asInt(), (byte) bits, 0});
        data.write(bytes(node.path("Address")), 0, (bits + 7) / 8);
        return new EdnsOption(EdnsOption.CLIENT_SUBNET, data.toByteArray());
    }

    private static byte[] bytes(JsonNode node) {
        if (!node.isArray()) {
            return node.asText().getBytes(StandardCharsets.UTF_8);
        }
        var data = new ByteArrayOutputStream();
        node.forEach(number -> data.write(number.asInt()));
        return data.toByteArray();
    }
}
