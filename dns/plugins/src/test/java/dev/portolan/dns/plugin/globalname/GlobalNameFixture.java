package dev.portolan.dns.plugin.globalname;

import dev.portolan.discovery.catalog.CatalogBuilder;
import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.QueryMetadata;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import org.junit.jupiter.api.BeforeEach;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/** A catalog with the zone example.org, and a {@code globalname} plugin that serves it. */
abstract class GlobalNameFixture {
    static final Namespace SHOP = new Namespace("shop");

    final CatalogBuilder builder = new CatalogBuilder();
    long revision;
    Optional<List<DomainName>> fallthrough = Optional.empty();

    @BeforeEach
    void delegateTheZone() {
        delegate("example.org", "shop");
    }

    /** Stores a ZoneDelegation, which allows a namespace to publish names in a zone. */
    void delegate(String zone, String namespace) {
        put(
                ResourceType.ZONE_DELEGATIONS,
                Namespace.NONE,
                zone,
                "\"spec\": {\"zone\": \"%s\", \"namespaces\": [\"%s\"]}"
                        .formatted(zone, namespace));
    }

    /** Stores one DNSEndpoint for each line of the form {@code NAME TYPE DATA}. */
    void putRecords(String... lines) {
        for (String line : lines) {
            String[] words = line.split(" ", 3);
            var endpoint =
                    Map.of(
                            "dnsName",
                            words[0] + ".example.org",
                            "recordType",
                            words[1],
                            "targets",
                            List.of(words[2]),
                            "setIdentifier",
                            "s" + revision);
            put(
                    ResourceType.DNS_ENDPOINTS,
                    SHOP,
                    "r" + revision,
                    "\"spec\": {\"endpoints\": [" + Json.tree(endpoint) + "]}");
        }
    }

    Reply resolve(String labels, int type) {
        return resolve(labels + ".example.org.", type, "10.1.1.1");
    }

    static List<String> rdata(List<ResourceRecord> records) {
        return records.stream().map(record -> record.toRecord().rdataToString()).toList();
    }

    void put(ResourceType type, Namespace namespace, String name, String json) {
        revision++;
        builder.put(
                new StoredObject(
                        new ResourceKey(type, namespace, name),
                        new Revision(revision),
                        new Revision(revision),
                        Document.parse(
                                "{\"metadata\": {\"name\": \"%s\", \"namespace\": \"%s\"}, %s}"
                                        .formatted(name, namespace, json))));
    }

    void putMember(String name, boolean ready, String taints) {
        put(
                ResourceType.MEMBER_CLUSTERS,
                Namespace.NONE,
                name,
                """
                "spec": {"endpoint": "https://x:1", "taints": [%s]},
                "status": {"conditions": [{"type": "Ready", "status": "%s", "reason": "", "message": "",
                  "lastTransitionTime": "2026-01-01T00:00:00Z"}]}\
                """
                        .formatted(taints, ready ? "True" : "False"));
    }

    /**
     * Exports {@code shop/web} from fra, lon and tyo, whose gateway addresses end in 1, 2 and 3.
     */
    void exportFromThreeClusters() {
        for (Map.Entry<String, Integer> entry :
                new TreeMap<>(Map.of("fra", 1, "lon", 2, "tyo", 3)).entrySet()) {
            putMember(entry.getKey(), true, "");
            put(
                    ResourceType.MEMBER_SERVICES,
                    SHOP,
                    "web." + entry.getKey(),
                    """
                    "spec": {"service": "web", "cluster": "%s", "ports": [{"name": "http", "protocol": "TCP", "port": 80}],
                     "gatewayAddresses": ["192.0.2.%d"], "endpoints": [{"address": "10.0.0.1", "ready": true}]}\
                    """
                            .formatted(entry.getKey(), entry.getValue()));
        }
        put(ResourceType.SERVICE_EXPORTS, SHOP, "web", "\"spec\": {}");
    }

    /**
     * Publishes {@code shop/web} under a host name.
     *
     * @param extraSpec further JSON fields of the spec, with a leading comma
     */
    void putGlobalName(String objectName, String hostname, String extraSpec) {
        put(
                ResourceType.GLOBAL_NAMES,
                SHOP,
                objectName,
                "\"spec\": {\"hostname\": \"%s\", \"service\": \"web\"%s}"
                        .formatted(hostname, extraSpec));
    }

    Reply resolve(String name, int type, String client) {
        ServiceCatalog catalog = builder.build(new Revision(revision));
        var plugin =
                new GlobalNamePlugin(
                        new GlobalNamePlugin.Settings(
                                List.of(DomainName.parse("example.org.")),
                                List.of(
                                        new GlobalZone.NameServer(
                                                DomainName.parse("ns1.example.org."),
                                                List.of(new byte[] {(byte) 192, 0, 2, 53}))),
                                101,
                                fallthrough.orElse(List.of())),
                        () -> Optional.of(catalog),
                        ClientLocation.anywhere(),
                        new Random(1));
        var server =
                new Request.InternalResolver() {
                    @Override
                    public Reply resolve(
                            Query query, Request.ConnectionInfo connectionInfo, int depth) {
                        return plugin.serve(
                                new Request(
                                        query,
                                        connectionInfo,
                                        DomainName.ROOT,
                                        new QueryMetadata(),
                                        depth,
                                        this),
                                _ -> Reply.failure(ResponseCode.REFUSED, "next", ""));
                    }
                };
        Query query = Query.of(DomainName.parse(name), type);
        return server.resolve(
                query,
                DnsTestRequests.from(InetAddress.ofLiteral(client), query, server).connectionInfo(),
                0);
    }

    List<Integer> lastOctets(String name, String client) {
        return resolve(name, RecordType.A, client).answers().stream()
                .map(record -> (int) record.dataCopy()[3])
                .toList();
    }
}
