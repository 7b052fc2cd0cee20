package dev.portolan.dns.plugin.transfer;

import dev.portolan.discovery.Cidr;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.corefile.UpstreamAddresses;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.plugin.tsig.TsigKeys;
import dev.portolan.model.net.HostPort;

import org.xbill.DNS.TSIG;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code transfer [ZONES...] { to ADDRESS...; source ADDRESS; key NAME [ALGORITHM] }}. Each occurrence defines one rule.
 */
public final class TransferSetup implements PluginSetup {
    private static final int DNS_PORT = 53;

    @Override
    public String name() {
        return "transfer";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<TransferRule> rules = new ArrayList<>();
        for (Directive directive : input.directives()) {
            rules.add(rule(input, directive));
        }
        if (rules.stream().anyMatch(rule -> !rule.notified().isEmpty())) {
            input.parts()
                    .task(() -> input.parts().zoneChanges().follow(new Notifier(rules)::changed));
        }
        return Optional.of(new TransferPlugin(rules));
    }

    private static TransferRule rule(SetupInput input, Directive directive) {
        boolean toAll = false;
        List<Cidr> to = new ArrayList<>();
        List<InetSocketAddress> notified = new ArrayList<>();
        Optional<InetAddress> from = Optional.empty();
        Optional<TSIG> key = Optional.empty();
        for (Directive line : directive.block()) {
            switch (line.word()) {
                case "to" -> {
                    if (line.args().isEmpty()) {
                        throw line.wrongArguments();
                    }
                    for (Token word : line.args()) {
                        if (word.text().equals("*")) {
                            toAll = true;
                        } else if (word.text().contains("/")) {
                            to.add(network(word, word.text()));
                        } else {
                            HostPort server = server(word);
                            to.add(network(word, server.host()));
                            notified.add(
                                    new InetSocketAddress(
                                            InetAddress.ofLiteral(server.host()), server.port()));
                        }
                    }
                }
                case "source" -> {
                    if (from.isPresent()) {
                        throw line.problem("source may be specified only once");
                    }
                    from = Optional.of(source(line));
                }
                case "key" -> key = Optional.of(TsigKeys.named(input, line));
                default -> throw directive.unknown(line);
            }
        }
        if (!toAll && to.isEmpty()) {
            throw directive.problem("'to' is required");
        }
        return new TransferRule(
                input.zonesOrBlock(directive.args()), toAll, to, notified, from, key);
    }

    private static HostPort server(Token word) {
        try {
            return UpstreamAddresses.parse(word.text(), DNS_PORT);
        } catch (IllegalArgumentException e) {
            throw Words.problem(word, String.valueOf(e.getMessage()));
        }
    }

    private static Cidr network(Token word, String text) {
        try {
            return Cidr.parse(text);
        } catch (IllegalArgumentException e) {
            throw Words.problem(word, String.valueOf(e.getMessage()));
        }
    }

    private static InetAddress source(Directive line) {
        String text = line.onlyWord();
        try {
            return InetAddress.ofLiteral(text);
        } catch (IllegalArgumentException e) {
            throw Words.problem(
                    line.args().getFirst(), "source \"" + text + "\" is not an IP address");
        }
    }
}
