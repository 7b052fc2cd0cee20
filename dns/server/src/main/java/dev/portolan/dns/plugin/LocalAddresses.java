package dev.portolan.dns.plugin;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;

/** The server's own IP addresses, which identify it as a service endpoint or as a name server. */
public final class LocalAddresses {
    private LocalAddresses() {}

    /**
     * Returns the bound addresses or, if there are none, the interface addresses other than
     * loopback and link-local. Falls back to loopback.
     *
     * @param bound the IP literals from the {@code bind} directive
     */
    public static List<InetAddress> of(List<String> bound) {
        if (!bound.isEmpty()) {
            return bound.stream().map(InetAddress::ofLiteral).toList();
        }
        try {
            List<InetAddress> found =
                    NetworkInterface.networkInterfaces()
                            .flatMap(NetworkInterface::inetAddresses)
                            .filter(ip -> !ip.isLoopbackAddress() && !ip.isLinkLocalAddress())
                            .toList();
            return found.isEmpty() ? List.of(InetAddress.getLoopbackAddress()) : found;
        } catch (SocketException e) {
            return List.of(InetAddress.getLoopbackAddress());
        }
    }
}
