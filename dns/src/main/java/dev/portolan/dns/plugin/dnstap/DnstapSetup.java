package dev.portolan.dns.plugin.dnstap;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.HostName;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.plugin.log.LogFormat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the Corefile directive {@code dnstap SOCKET [full [BUFFER [QUEUE]]] { identity NAME; version VERSION; extra FORMAT; message_types TYPES...; skipverify }}, which appears once per collector.
 */
public final class DnstapSetup implements PluginSetup {
    private static final Pattern REMOTE =
            Pattern.compile("(tcp|tls)://(?:\\[([^\\]]+)]|([^\\[\\]:/]+)):([0-9]{1,5})/?");
    private static final int MEBIBYTE = 1 << 20;
    private static final int QUEUE_UNIT = 10_000;

    @Override
    public String name() {
        return "dnstap";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<Tap> taps = new ArrayList<>();
        for (Directive directive : input.directives()) {
            var tap = new Tap(settings(directive), input.services());
            input.parts().task(tap::start);
            taps.add(tap);
        }
        var plugin = new DnstapPlugin(taps);
        input.parts().offer(UpstreamTap.class, plugin);
        return Optional.of(plugin);
    }

    private static TapSettings settings(Directive directive) {
        List<Token> args = directive.args();
        if (args.isEmpty() || args.size() > 4) {
            throw directive.wrongArguments();
        }
        boolean full = args.size() > 1;
        if (full && !args.get(1).text().equals("full")) {
            throw Words.problem(args.get(1), "expected 'full' after the socket");
        }
        int buffer = args.size() > 2 ? Words.number(args.get(2), 1, 1024) : 1;
        int queue = args.size() > 3 ? Words.number(args.get(3), 1, 4096) : 1;
        String identity = HostName.get();
        String version = "Portolan";
        Optional<LogFormat> extra = Optional.empty();
        Set<MessageType> types = EnumSet.allOf(MessageType.class);
        boolean verified = true;
        for (Directive line : directive.block()) {
            switch (line.word()) {
                case "identity" -> identity = line.onlyWord();
                case "version" -> version = line.onlyWord();
                case "extra" -> extra = Optional.of(LogFormat.parse(line.onlyWord()));
                case "message_types" -> types = types(line);
                case "skipverify" -> verified = false;
                default -> throw directive.unknown(line);
            }
        }
        return new TapSettings(
                collector(args.getFirst(), buffer * MEBIBYTE, verified),
                full,
                queue * QUEUE_UNIT,
                identity,
                version,
                extra,
                types);
    }

    private static Collector collector(Token word, int buffer, boolean verified) {
        String text = word.text();
        if (!text.startsWith("tcp://") && !text.startsWith("tls://")) {
            String path = text.startsWith("unix://") ? text.substring(7) : text;
            if (path.isEmpty() || path.contains("://")) {
                throw Words.problem(word, notACollector(text));
            }
            return new Collector.Local(Path.of(path));
        }
        Matcher remote = REMOTE.matcher(text);
        if (!remote.matches() || Integer.parseInt(remote.group(4)) > 65_535) {
            throw Words.problem(word, notACollector(text));
        }
        String host = remote.group(2) == null ? remote.group(3) : remote.group(2);
        var address = new Collector.Remote(host, Integer.parseInt(remote.group(4)), buffer);
        return remote.group(1).equals("tcp") ? address : new Collector.Secured(address, verified);
    }

    private static String notACollector(String text) {
        return "invalid socket address \"" + text + "\"; use a path such as /run/dnstap.sock, tcp://HOST:PORT or tls://HOST:PORT";
    }

    private static Set<MessageType> types(Directive line) {
        if (line.args().isEmpty()) {
            throw line.wrongArguments();
        }
        Set<MessageType> types = EnumSet.noneOf(MessageType.class);
        for (Token word : line.args()) {
            types.add(
                    Arrays.stream(MessageType.values())
                            .filter(type -> type.name().equals(word.text()))
                            .findFirst()
                            .orElseThrow(() ->
                                    Words.problem(
                                            word,
                                            "unknown message type " + word.text() + "; use CLIENT_QUERY, CLIENT_RESPONSE, FORWARDER_QUERY or FORWARDER_RESPONSE")));
        }
        return types;
    }
}
