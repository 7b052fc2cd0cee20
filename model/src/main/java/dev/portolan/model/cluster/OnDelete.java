package dev.portolan.model.cluster;

/** The fate of a copy whose template is deleted. */
public enum OnDelete {
    Delete,
    /** The copy stays in the member, and the federation no longer manages it. */
    Keep
}
