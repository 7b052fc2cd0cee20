package dev.portolan.dns.zone;

/** The behavior to follow in cases where CoreDNS and the RFCs disagree. */
public enum AnswerRules {
    /** Answer like CoreDNS 1.14.7. This is the default. */
    COREDNS,
    /** Follow the RFCs. Selected by the {@code strict} directive. */
    RFC
}
