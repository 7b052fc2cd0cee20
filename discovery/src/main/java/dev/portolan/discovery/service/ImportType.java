package dev.portolan.discovery.service;

/** The {@code spec.type} of a ServiceImport (KEP-1645). */
public enum ImportType {
    /** The service has a virtual IP in each importing member. */
    CLUSTER_SET_IP("ClusterSetIP"),
    /** The service name resolves directly to its endpoints. */
    HEADLESS("Headless");

    private final String text;

    ImportType(String text) {
        this.text = text;
    }

    public static ImportType of(boolean headless) {
        return headless ? HEADLESS : CLUSTER_SET_IP;
    }

    /** Returns the spelling used in manifests. */
    @Override
    public String toString() {
        return text;
    }
}
