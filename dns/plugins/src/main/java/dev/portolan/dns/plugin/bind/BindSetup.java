package dev.portolan.dns.plugin.bind;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.IpLiteral;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code bind ADDRESS|INTERFACE... { except ADDRESS|INTERFACE... }},
 * which sets a server block's listen addresses.
 */
public final class BindSetup implements PluginSetup {
    private static final Logger log = LoggerFactory.getLogger(BindSetup.class);

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<String> addresses = new ArrayList<>();
        for (Directive directive : input.directives()) {
            if (directive.args().isEmpty()) {
                throw directive.error("at least one address or interface name is expected");
            }
            List<String> selected = resolveAddresses(directive.args());
            for (Directive line : directive.block()) {
                if (!line.keyword().equals("except")) {
                    throw line.unknownProperty();
                }
                if (line.args().isEmpty()) {
                    throw line.error("at least one address or interface must be given to except");
                }
                selected.removeAll(resolveAddresses(line.args()));
            }
            addresses.addAll(selected);
        }
        if (addresses.isEmpty()) {
            log.warn(
                    "event=dns-bind-nowhere line={} detail=\"no address is left to listen on\"",
                    input.directives().getFirst().name().line());
        }
        input.context().bind(addresses.stream().distinct().toList());
        return Optional.empty();
    }

    private static List<String> resolveAddresses(List<CorefileToken> tokens) {
        List<String> addresses = new ArrayList<>();
        for (CorefileToken token : tokens) {
            addresses.addAll(resolveAddresses(token));
        }
        return addresses;
    }

    private static List<String> resolveAddresses(CorefileToken token) {
        try {
            NetworkInterface networkInterface = NetworkInterface.getByName(token.text());
            if (networkInterface != null) {
                return networkInterface
                        .inetAddresses()
                        .map(address -> format(address, networkInterface))
                        .toList();
            }
        } catch (SocketException e) {
            throw token.error("cannot read the addresses of " + token.text() + ": " + e);
        }
        String problem = "not a valid IP address or interface name: " + token.text();
        return IpLiteral.parse(token.text())
                .map(address -> List.of(IpLiteral.format(address)))
                .orElseThrow(() -> token.error(problem));
    }

    /** Formats an address. A link-local IPv6 address gets the interface name as its scope. */
    private static String format(InetAddress address, NetworkInterface networkInterface) {
        String text = IpLiteral.format(address.getAddress());
        return address.isLinkLocalAddress() && address.getAddress().length == 16
                ? text + "%" + networkInterface.getName()
                : text;
    }
}
