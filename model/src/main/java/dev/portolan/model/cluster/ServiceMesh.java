package dev.portolan.model.cluster;

/** The service mesh for which a member's imports are also published. */
public enum ServiceMesh {
    /** A ServiceEntry and a DestinationRule with localities. */
    Istio,
    /** HTTPRoutes with one weighted backend for each exporter. */
    Linkerd
}
