package dev.portolan.dns.plugin.transfer;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.UpstreamAddresses;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.tsig.TsigKeys;
import dev.portolan.model.net.HostPort;

import org.xbill.DNS.TSIG;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code transfer [ZONES...] { to ADDRESS...; source ADDRESS; key
 * NAME [ALGORITHM] }}. Each occurrence defines one rule.
 *
 * <p>{@code to} lists the clients that may transfer the zones. Single addresses also receive NOTIFY
 * messages, whose local address and TSIG key are set by {@code source} and {@code key}.
 */
public final class TransferSetup implements PluginSetup {
    private static final int DNS_PORT = 53;

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<TransferRule> rules = new ArrayList<>();
        for (Directive directive : input.directives()) {
            rules.add(parseRule(input, directive));
        }
        if (rules.stream().anyMatch(rule -> !rule.notifyTargets().isEmpty())) {
            input.context()
                    .addTask(() ->
                            input.context()
                                    .zoneChanges()
                                    .subscribe(new NotifySender(rules)::onZoneChanged));
        }
        return Optional.of(new TransferPlugin(rules));
    }

    private static TransferRule parseRule(SetupInput input, Directive directive) {
        boolean allowsAll = false;
        List<Cidr> allowedNetworks = new ArrayList<>();
        List<InetSocketAddress> notifyTargets = new ArrayList<>();
        Optional<InetAddress> notifySource = Optional.empty();
        Optional<TSIG> key = Optional.empty();
        for (Directive line : directive.block()) {
            switch (line.keyword()) {
                case "to" -> {
                    line.requireMinArgs(1);
                    for (CorefileToken token : line.args()) {
                        if (token.text().equals("*")) {
                            allowsAll = true;
                        } else if (token.text().contains("/")) {
                            allowedNetworks.add(parseNetwork(token, token.text()));
                        } else {
                            HostPort server = parseServer(token);
                            allowedNetworks.add(parseNetwork(token, server.host()));
                            notifyTargets.add(
                                    new InetSocketAddress(
                                            InetAddress.ofLiteral(server.host()), server.port()));
                        }
                    }
                }
                case "source" -> {
                    if (notifySource.isPresent()) {
                        throw line.error("source may be specified only once");
                    }
                    notifySource = Optional.of(parseSource(line));
                }
                case "key" -> key = Optional.of(TsigKeys.parseKeyOption(input, line));
                default -> throw line.unknownProperty();
            }
        }
        if (!allowsAll && allowedNetworks.isEmpty()) {
            throw directive.error("'to' is required");
        }
        return new TransferRule(
                input.zonesOrBlock(directive.args()),
                allowsAll,
                allowedNetworks,
                notifyTargets,
                notifySource,
                key);
    }

    private static HostPort parseServer(CorefileToken token) {
        return DirectiveArguments.parse(token, text -> UpstreamAddresses.parse(text, DNS_PORT));
    }

    private static Cidr parseNetwork(CorefileToken token, String text) {
        return DirectiveArguments.parse(token, _ -> Cidr.parse(text));
    }

    private static InetAddress parseSource(Directive line) {
        String problem = "source \"" + line.singleArg() + "\" is not an IP address";
        return DirectiveArguments.parse(line.singleToken(), InetAddress::ofLiteral, problem);
    }
}
