package dev.portolan.dns.plugin.portolan;

import java.util.List;
import java.util.Optional;

/** The naming conventions for the labels to the left of {@code SERVICE.NAMESPACE.svc}. */
enum NamingSchema {
    /**
     * The schema of KEP-1645, with names for a service, its ports and its endpoints, but not for a
     * member cluster.
     */
    MCS {
        @Override
        Optional<ServiceSubset> select(List<String> labels, boolean isSrvQuery) {
            return switch (labels.size()) {
                case 0 -> Optional.of(new ServiceSubset.All());
                case 2 ->
                        Optional.of(
                                hasUnderscore(labels)
                                        ? parsePort(labels)
                                        : new ServiceSubset.SingleEndpoint(
                                                labels.getFirst(), labels.getLast()));
                default -> Optional.empty();
            };
        }
    },
    /**
     * The schema of Submariner's Lighthouse, in which {@code CLUSTER.SERVICE} selects one member
     * cluster. Two labels select a port in an SRV query (underscores are optional), and an endpoint
     * otherwise.
     */
    LIGHTHOUSE {
        @Override
        Optional<ServiceSubset> select(List<String> labels, boolean isSrvQuery) {
            return switch (labels.size()) {
                case 0 -> Optional.of(new ServiceSubset.All());
                case 1 -> Optional.of(new ServiceSubset.SingleMember(labels.getFirst()));
                case 2 ->
                        Optional.of(
                                isSrvQuery
                                        ? parsePort(labels)
                                        : new ServiceSubset.SingleEndpoint(
                                                labels.getFirst(), labels.getLast()));
                case 3 ->
                        isSrvQuery
                                ? Optional.of(
                                        new ServiceSubset.MemberPort(
                                                parsePort(labels.subList(0, 2)), labels.getLast()))
                                : Optional.empty();
                default -> Optional.empty();
            };
        }
    };

    /**
     * Interprets the labels to the left of the service name.
     *
     * @param labels the labels from left to right, in lower case
     * @return the selected subset of the service, or empty if the schema has no such name
     */
    abstract Optional<ServiceSubset> select(List<String> labels, boolean isSrvQuery);

    private static boolean hasUnderscore(List<String> labels) {
        return labels.getFirst().startsWith("_") || labels.getLast().startsWith("_");
    }

    private static ServiceSubset.Port parsePort(List<String> labels) {
        return new ServiceSubset.Port(
                withoutUnderscore(labels.getFirst()), withoutUnderscore(labels.getLast()));
    }

    private static String withoutUnderscore(String label) {
        return label.startsWith("_") ? label.substring(1) : label;
    }
}
