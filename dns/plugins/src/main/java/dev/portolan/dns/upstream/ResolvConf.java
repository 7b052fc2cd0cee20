package dev.portolan.dns.upstream;

import dev.portolan.dns.corefile.UpstreamAddresses;
import dev.portolan.model.net.HostPort;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A parser for upstream arguments, which are IP addresses or files in resolv.conf format. */
public final class ResolvConf {
    private static final int DEFAULT_PORT = 53;

    private ResolvConf() {}

    /**
     * Returns the upstream addresses of an argument.
     *
     * @param text for example {@code 192.0.2.1}, {@code [2001:db8::1]:5353} or {@code
     *     /etc/resolv.conf}
     * @throws IllegalArgumentException if it is neither an address nor a valid file
     */
    public static List<HostPort> addresses(String text) {
        Path file = Path.of(text);
        return Files.isRegularFile(file)
                ? nameservers(file)
                : List.of(UpstreamAddresses.parse(text, DEFAULT_PORT));
    }

    private static List<HostPort> nameservers(Path file) {
        List<HostPort> servers = new ArrayList<>();
        try {
            for (String line : Files.readAllLines(file, StandardCharsets.UTF_8)) {
                String[] parts = line.strip().split("\\s+");
                if (parts.length > 1 && parts[0].equals("nameserver")) {
                    servers.add(UpstreamAddresses.parse(parts[1], DEFAULT_PORT));
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
        }
        return servers;
    }
}
