package dev.portolan.dns.upstream;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A parser for the syntax that all forwarding directives share: {@code FROM TO... { except
 * ZONES...; policy POLICY; tls [CERT KEY] [CA]; tls_servername NAME }}. Methods throw a {@link
 * dev.portolan.dns.corefile.CorefileException} on invalid input.
 */
public final class UpstreamOptions {
    private static final int MAX_UPSTREAMS = 15;

    private final Directive directive;
    private final SetupInput input;
    private List<DomainName> except = List.of();
    private UpstreamOrder.Policy policy = UpstreamOrder.Policy.RANDOM;
    private Optional<Directive> tls = Optional.empty();
    private Optional<String> serverName = Optional.empty();

    public UpstreamOptions(Directive directive, SetupInput input) {
        directive.requireMinArgs(2);
        this.directive = directive;
        this.input = input;
    }

    /**
     * Parses a line of the directive's block. Returns false if it is not one of the shared
     * properties.
     */
    public boolean parseProperty(Directive line) {
        switch (line.keyword()) {
            case "except" -> {
                line.requireMinArgs(1);
                except = input.zonesOrBlock(line.args());
            }
            case "policy" -> policy = UpstreamOrder.Policy.of(line);
            case "tls" -> tls = Optional.of(line);
            case "tls_servername" -> serverName = Optional.of(line.singleArg());
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Returns an entry for each zone that FROM expands to. */
    public List<ForwardZone> forwardZones() {
        return input.zonesOrBlock(directive.args().subList(0, 1)).stream()
                .map(from -> new ForwardZone(from, except))
                .toList();
    }

    /**
     * Parses the TO arguments.
     *
     * @param parser converts one argument, or throws an {@link IllegalArgumentException}
     */
    public <T> List<T> upstreams(Function<String, List<T>> parser) {
        List<T> upstreams = new ArrayList<>();
        for (CorefileToken token : directive.argsFrom(1)) {
            upstreams.addAll(DirectiveArguments.parse(token, parser));
        }
        if (upstreams.isEmpty()) {
            throw directive.error("no nameserver found in the given files");
        }
        if (upstreams.size() > MAX_UPSTREAMS) {
            throw directive.error(
                    "more than " + MAX_UPSTREAMS + " TOs configured: " + upstreams.size());
        }
        return upstreams;
    }

    public UpstreamOrder.Policy policy() {
        return policy;
    }

    /** Returns the name expected in the upstream's certificate. */
    public Optional<String> serverName() {
        return serverName;
    }

    /** Returns true if {@code tls} or {@code tls_servername} is set. */
    public boolean hasTlsOptions() {
        return tls.isPresent() || serverName.isPresent();
    }

    /** Loads the files of the {@code tls} property. */
    public UpstreamTls tls() {
        List<Path> files =
                tls.stream()
                        .flatMap(line -> line.argValues().stream())
                        .map(input::resolvePath)
                        .toList();
        if (files.size() > UpstreamTls.MAX_FILES) {
            throw tls.orElse(directive).wrongArguments();
        }
        try {
            return UpstreamTls.read(files);
        } catch (IOException e) {
            throw tls.orElse(directive).error("tls: " + e.getMessage());
        }
    }
}
