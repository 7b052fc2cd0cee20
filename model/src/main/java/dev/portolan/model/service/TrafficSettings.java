package dev.portolan.model.service;

import java.util.List;

/**
 * The routing fields that a ServiceImport takes over from an exported Service.
 *
 * @param ipFamilies {@code IPv4}, {@code IPv6} or both, the primary family first
 * @param internalTrafficPolicy {@code Cluster} or {@code Local}
 * @param trafficDistribution a preference such as {@code PreferClose}; empty if there is none
 */
public record TrafficSettings(
        List<String> ipFamilies, String internalTrafficPolicy, String trafficDistribution) {
    public static final TrafficSettings DEFAULT = new TrafficSettings(List.of(), "", "");

    public TrafficSettings {
        ipFamilies = ipFamilies.isEmpty() ? List.of("IPv4") : List.copyOf(ipFamilies);
        internalTrafficPolicy = internalTrafficPolicy.isEmpty() ? "Cluster" : internalTrafficPolicy;
    }

    /** Returns {@code IPv4} or {@code IPv6} for an IP address in text form. */
    public static String familyOf(String address) {
        return address.contains(":") ? "IPv6" : "IPv4";
    }
}
