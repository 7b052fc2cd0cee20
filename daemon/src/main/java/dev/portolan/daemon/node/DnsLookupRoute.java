package dev.portolan.daemon.node;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.api.protocol.NonResourceRoute;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.Cidr;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.discovery.routing.ExporterSelector.Candidate;
import dev.portolan.discovery.routing.RoutingPreference;
import dev.portolan.discovery.service.ServiceAnswer;
import dev.portolan.discovery.service.ServiceExporter;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.server.InProcessResponder;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.ServiceEndpoint;

import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code GET /portolan/v1/dns}: the answer that this node's DNS server gives to a client at a
 * chosen place, and the ranking of the exporting members behind it.
 *
 * <p>The query passes the real Corefile under the client's address. That address is the caller's
 * choice, so only existing names that the caller may read are looked up, and only where the
 * Corefile serves them from the service catalog. Other names could fall through to {@code forward},
 * or pass an {@code acl}. For the same reason, no alias is followed.
 *
 * <p>Addresses map to members by their networks. So only a caller who may list MemberClusters can
 * choose an address, or see the one that stands for a member.
 */
final class DnsLookupRoute {
    private static final int MAX_LISTED = 100;
    private static final Pattern SERVICE_NAME =
            Pattern.compile("([a-z0-9-]+)\\.([a-z0-9-]+)\\.svc\\.clusterset\\.local");

    /** An address reserved for documentation (RFC 5737), which stands for any outside client. */
    private static final String OUTSIDE = "192.0.2.1";

    private static final AccessRequest LIST_MEMBERS =
            AccessRequest.Resource.of("list", ResourceType.MEMBER_CLUSTERS, Namespace.NONE);

    private final DnsServer dns;
    private final ResourceStore store;
    private final RbacAuthorizer rbac;
    private final ClientLocation outside;

    private DnsLookupRoute(DnsServer dns, ResourceStore store, Optional<ClusterName> near) {
        this.dns = dns;
        this.store = store;
        this.rbac = RbacAuthorizer.backedBy(store);
        this.outside = new ClientLocation.Outside(near);
    }

    /**
     * @param near the member whose latencies apply to clients outside all members
     */
    static NonResourceRoute of(DnsServer dns, ResourceStore store, Optional<ClusterName> near) {
        return NonResourceRoute.query(
                "/portolan/v1/dns", new DnsLookupRoute(dns, store, near)::lookUp);
    }

    private ApiResponse lookUp(ApiRequest request) {
        ServiceCatalog catalog =
                dns.catalog()
                        .current()
                        .orElseThrow(() ->
                                failure(
                                        503,
                                        "ServiceUnavailable",
                                        "the service catalog is not loaded yet"));
        String name =
                request.requiredParameter("name").toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        Record question = question(name, request.parameter("type").orElse("A"));
        UserIdentity caller = request.caller();
        Optional<String> from = request.parameter("from");
        if (from.flatMap(Cidr::parseAddress).isPresent()) {
            rbac.require(caller, LIST_MEMBERS);
        }
        InetAddress client = clientAddress(from.orElse(OUTSIDE));
        ClientLocation location =
                catalog.locate(client.getAddress())
                        .map(ClientNetworks.Match::location)
                        .orElse(outside);
        // A GlobalName that the caller may not read gives the same error as a missing one.
        List<Candidate> candidates =
                catalog.globalNames()
                        .service(name)
                        .filter(global ->
                                rbac.allows(
                                        caller, get(ResourceType.GLOBAL_NAMES, global.namespace())))
                        .map(global -> catalog.candidates(global, location, RoutingPreference.ANY))
                        .orElseGet(() -> exportersOf(serviceOf(name), catalog, location, caller));
        ObjectNode result = render(location, ask(question, client), candidates);
        if (rbac.allows(caller, LIST_MEMBERS)) {
            result.put("client", client.getHostAddress());
        }
        return ApiResponse.json(200, result);
    }

    /** Returns the ranked exporters, or fails with 404 wherever the plugin answers NXDOMAIN. */
    private List<Candidate> exportersOf(
            ServiceName name,
            ServiceCatalog catalog,
            ClientLocation location,
            UserIdentity caller) {
        rbac.require(caller, get(ResourceType.SERVICE_EXPORTS, name.namespace()));
        ServiceAnswer answer =
                catalog.resolve(name, location)
                        .orElseThrow(() ->
                                failure(404, "NotFound", "no member exports the service " + name));
        if (answer instanceof ServiceAnswer.Endpoints headless && headless.endpoints().isEmpty()) {
            throw failure(
                    404, "NotFound", "the headless service " + name + " has no ready endpoint");
        }
        return catalog.candidates(answer.service(), location, RoutingPreference.ANY);
    }

    private static AccessRequest get(ResourceType type, Namespace namespace) {
        return AccessRequest.Resource.of("get", type, namespace);
    }

    private static Record question(String name, String type) {
        if (!Set.of("A", "AAAA", "SRV").contains(type)) {
            throw ApiErrors.badRequest("type must be A, AAAA or SRV");
        }
        try {
            return Record.newRecord(Name.fromString(name, Name.root), Type.value(type), DClass.IN);
        } catch (TextParseException e) {
            throw ApiErrors.badRequest("name is not a DNS name: " + e.getMessage());
        }
    }

    private static ServiceName serviceOf(String name) {
        Matcher labels = SERVICE_NAME.matcher(name);
        if (!labels.matches()) {
            throw failure(
                    404,
                    "NotFound",
                    name
                            + " is neither SERVICE.NAMESPACE.svc.clusterset.local nor the hostname"
                            + " of a GlobalName that you may read");
        }
        return ServiceName.of(labels.group(2), labels.group(1));
    }

    /** Returns an address as it is, and for a member the address of its first network. */
    private InetAddress clientAddress(String from) {
        return InetAddress.ofLiteral(
                Cidr.parseAddress(from).isPresent() ? from : firstNetwork(from).split("/", -1)[0]);
    }

    private String firstNetwork(String member) {
        return store.getLocal(ResourceKey.of(ResourceType.MEMBER_CLUSTERS, member))
                .flatMap(stored ->
                        MemberCluster.read(stored.content()).spec().networks().stream().findFirst())
                .orElseThrow(() ->
                        ApiErrors.badRequest(
                                "\""
                                        + member
                                        + "\" is neither an IP address nor a member with"
                                        + " spec.networks, by which the DNS server recognises its"
                                        + " clients"));
    }

    /** Asks the plain DNS listeners in turn, because each may serve different zones. */
    private Message ask(Record question, InetAddress client) {
        byte[] query = Message.newQuery(question).toWire();
        var source = new InetSocketAddress(client, 0);
        List<InProcessResponder> responders =
                dns.addresses().keySet().stream()
                        .filter(listener -> listener.startsWith("dns://"))
                        .sorted()
                        .map(dns::inProcessResponder)
                        .filter(responder ->
                                responder.servesFromCatalog(query, source, DnsTransport.TCP))
                        .toList();
        if (responders.isEmpty()) {
            throw failure(
                    404,
                    "NotFound",
                    "no portolan or globalname plugin serves "
                            + question.getName()
                            + " to that client over plain DNS; add its zone to this node's"
                            + " Corefile");
        }
        List<Message> responses = new ArrayList<>();
        try {
            for (InProcessResponder responder : responders) {
                if (responses.stream().allMatch(DnsLookupRoute::isRefused)) {
                    responder.answerWithoutLookups(
                            query,
                            source,
                            DnsTransport.TCP,
                            (buffer, length) ->
                                    responses.add(new Message(Arrays.copyOf(buffer, length))));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the DNS server's response does not parse", e);
        }
        if (responses.isEmpty()) {
            throw failure(
                    503,
                    "ServiceUnavailable",
                    "this node sends no plain DNS response to that client; check its Corefile");
        }
        return responses.getLast();
    }

    private static boolean isRefused(Message response) {
        return response.getRcode() == Rcode.REFUSED;
    }

    private static ObjectNode render(
            ClientLocation location, Message response, List<Candidate> candidates) {
        List<Record> answers = response.getSection(Section.ANSWER);
        ObjectNode root =
                Json.mapper()
                        .createObjectNode()
                        .put("inside", location instanceof ClientLocation.InMember)
                        .put("rcode", Rcode.string(response.getRcode()))
                        .put("recordCount", answers.size())
                        .put("exporterCount", candidates.size());
        location.origin().ifPresent(member -> root.put("origin", member.value()));
        ArrayNode records = root.putArray("records");
        answers.stream()
                .limit(MAX_LISTED)
                .forEach(record ->
                        records.addObject()
                                .put("type", Type.string(record.getType()))
                                .put("ttl", record.getTTL())
                                .put("data", record.rdataToString()));
        Set<InetAddress> answered = addressesIn(response);
        ArrayNode exporters = root.putArray("exporters");
        for (Candidate candidate : candidates.subList(0, Math.min(candidates.size(), MAX_LISTED))) {
            ObjectNode entry =
                    exporters
                            .addObject()
                            .put("cluster", candidate.cluster().value())
                            .put(
                                    "inAnswer",
                                    addressesOf(candidate.exporter()).anyMatch(answered::contains))
                            .put("loadPercent", candidate.exporter().availability().loadPercent())
                            .put("reason", candidate.reason());
            candidate.latencyMillis().ifPresent(millis -> entry.put("latencyMillis", millis));
        }
        return root;
    }

    private static Set<InetAddress> addressesIn(Message response) {
        return Stream.of(Section.ANSWER, Section.ADDITIONAL)
                .flatMap(section -> response.getSection(section).stream())
                .flatMap(record ->
                        switch (record) {
                            case ARecord ipv4 -> Stream.of(ipv4.getAddress());
                            case AAAARecord ipv6 -> Stream.of(ipv6.getAddress());
                            default -> Stream.empty();
                        })
                .collect(Collectors.toSet());
    }

    private static Stream<InetAddress> addressesOf(ServiceExporter exporter) {
        return Stream.concat(
                        exporter.gatewayAddresses().stream(),
                        exporter.endpoints().stream().map(ServiceEndpoint::address))
                .filter(address -> Cidr.parseAddress(address).isPresent())
                .map(InetAddress::ofLiteral);
    }

    private static ApiException failure(int code, String reason, String message) {
        return new ApiException(new FailureStatus(code, reason, message));
    }
}
