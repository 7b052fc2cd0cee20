package dev.portolan.api.patch;

/**
 * The field paths that differ between two versions of an object, as computed by {@link
 * FieldDiffer}.
 */
record FieldDiff(FieldSet removed, FieldSet modified, FieldSet added) {
    /** Returns the modified and the added fields. */
    FieldSet changed() {
        return modified.union(added);
    }
}
