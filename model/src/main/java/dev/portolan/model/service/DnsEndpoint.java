package dev.portolan.model.service;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A set of DNS records to publish, in the format of ExternalDNS ({@code externaldns.k8s.io/v1alpha1
 * DNSEndpoint}).
 *
 * @see <a
 *     href="https://kubernetes-sigs.github.io/external-dns/latest/docs/sources/crd/">ExternalDNS,
 *     CRD source</a>
 */
public record DnsEndpoint(Spec spec) {
    public static final String KIND = "DNSEndpoint";

    public record Spec(List<Endpoint> endpoints) {
        public Spec {
            endpoints = List.copyOf(endpoints);
        }
    }

    /**
     * The records of one name and type (an RRset).
     *
     * @param dnsName the fully qualified name, in lower case and without the trailing dot
     * @param recordType the type, such as {@code A}, {@code CNAME} or {@code TXT}
     * @param targets the RDATA of each record, in zone file syntax
     * @param recordTTL the TTL in seconds; 0 if unset
     * @param setIdentifier distinguishes several record sets of one name and type
     * @param labels ExternalDNS' own metadata; not interpreted
     * @param providerSpecific settings for ExternalDNS' providers; not interpreted
     */
    public record Endpoint(
            String dnsName,
            String recordType,
            List<String> targets,
            long recordTTL,
            String setIdentifier,
            Map<String, String> labels,
            List<ProviderProperty> providerSpecific) {
        public Endpoint {
            if (dnsName.isEmpty()) {
                throw new IllegalArgumentException("dnsName is missing");
            }
            dnsName = canonicalName(dnsName);
            recordType = recordType.isEmpty() ? "A" : recordType.toUpperCase(Locale.ROOT);
            targets = List.copyOf(targets);
            labels = ImmutableCopy.of(labels);
            providerSpecific = List.copyOf(providerSpecific);
        }
    }

    /** One setting for a provider of ExternalDNS. */
    public record ProviderProperty(String name, String value) {}

    /** Returns a DNS name in lower case and without the trailing dot. */
    static String canonicalName(String name) {
        return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name)
                .toLowerCase(Locale.ROOT);
    }

    /**
     * Decodes a DNSEndpoint object.
     *
     * @throws dev.portolan.model.resource.DocumentException if a field is invalid
     */
    public static DnsEndpoint read(Document document) {
        return new DnsEndpoint(document.read(Spec.class, "spec"));
    }
}
