package dev.portolan.dns.plugin.dnstap;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.LocalHostName;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.dnstap.proto.Message;
import dev.portolan.dns.plugin.log.QueryLogFormat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the Corefile directive {@code dnstap SOCKET [full [BUFFER [QUEUE]]] { identity NAME;
 * version VERSION; extra FORMAT; message_types TYPES...; skipverify }}, which appears once per
 * collector.
 *
 * <p>{@code full} includes the DNS messages in wire format. BUFFER is the TCP send buffer in MiB,
 * and QUEUE is the queue capacity in units of 10,000 exchanges.
 */
public final class DnstapSetup implements PluginSetup {
    private static final Pattern COLLECTOR_URL =
            Pattern.compile("(tcp|tls)://(?:\\[([^\\]]+)]|([^\\[\\]:/]+)):([0-9]{1,5})/?");
    private static final int MEBIBYTE = 1 << 20;
    private static final int QUEUE_UNIT = 10_000;

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<DnstapSink> sinks = new ArrayList<>();
        for (Directive directive : input.directives()) {
            var sink = new DnstapSink(parseSettings(directive), input.services());
            input.context().addTask(sink::start);
            sinks.add(sink);
        }
        var plugin = new DnstapPlugin(sinks);
        input.context().share(UpstreamObserver.class, plugin);
        return Optional.of(plugin);
    }

    private static DnstapSettings parseSettings(Directive directive) {
        List<CorefileToken> args = directive.args();
        directive.requireArgs(1, 4);
        boolean full = args.size() > 1;
        if (full && !args.get(1).text().equals("full")) {
            throw args.get(1).error("expected 'full' after the socket");
        }
        int bufferMebibytes =
                args.size() > 2 ? DirectiveArguments.integer(args.get(2), 1, 1024) : 1;
        int queueUnits = args.size() > 3 ? DirectiveArguments.integer(args.get(3), 1, 4096) : 1;
        String identity = LocalHostName.get();
        String version = "Portolan";
        Optional<QueryLogFormat> extra = Optional.empty();
        Set<Message.Type> types = EnumSet.allOf(Message.Type.class);
        boolean verifyCertificate = true;
        for (Directive line : directive.block()) {
            switch (line.keyword()) {
                case "identity" -> identity = line.singleArg();
                case "version" -> version = line.singleArg();
                case "extra" -> extra = Optional.of(QueryLogFormat.parse(line.singleArg()));
                case "message_types" -> types = parseTypes(line);
                case "skipverify" -> verifyCertificate = false;
                default -> throw line.unknownProperty();
            }
        }
        return new DnstapSettings(
                parseCollector(args.getFirst(), bufferMebibytes * MEBIBYTE, verifyCertificate),
                full,
                queueUnits * QUEUE_UNIT,
                identity,
                version,
                extra,
                types);
    }

    private static DnstapCollector parseCollector(
            CorefileToken token, int bufferBytes, boolean verifyCertificate) {
        String text = token.text();
        if (!text.startsWith("tcp://") && !text.startsWith("tls://")) {
            String path = text.startsWith("unix://") ? text.substring(7) : text;
            if (path.isEmpty() || path.contains("://")) {
                throw token.error(invalidSocketMessage(text));
            }
            return new DnstapCollector.UnixSocket(Path.of(path));
        }
        Matcher url = COLLECTOR_URL.matcher(text);
        if (!url.matches() || Integer.parseInt(url.group(4)) > 65_535) {
            throw token.error(invalidSocketMessage(text));
        }
        String host = url.group(2) == null ? url.group(3) : url.group(2);
        var address = new DnstapCollector.Tcp(host, Integer.parseInt(url.group(4)), bufferBytes);
        return url.group(1).equals("tcp")
                ? address
                : new DnstapCollector.Tls(address, verifyCertificate);
    }

    private static String invalidSocketMessage(String text) {
        return "invalid socket address \""
                + text
                + "\"; use a path such as /run/dnstap.sock, tcp://HOST:PORT or tls://HOST:PORT";
    }

    private static Set<Message.Type> parseTypes(Directive line) {
        line.requireMinArgs(1);
        Set<Message.Type> types = EnumSet.noneOf(Message.Type.class);
        for (CorefileToken token : line.args()) {
            try {
                types.add(Message.Type.valueOf(token.text()));
            } catch (IllegalArgumentException _) {
                throw token.error(
                        "unknown message type "
                                + token.text()
                                + "; use CLIENT_QUERY, CLIENT_RESPONSE,"
                                + " FORWARDER_QUERY or FORWARDER_RESPONSE");
            }
        }
        return types;
    }
}
