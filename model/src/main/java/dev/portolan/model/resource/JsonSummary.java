package dev.portolan.model.resource;

/**
 * The size and hash of a JSON document, computed without building a tree. The summary is
 * independent of field order, number notation and string escapes, because state machine replicas
 * base decisions on it and may hold different encodings of one document.
 *
 * @param weight see {@link Document#weight}
 * @param fingerprint a hash of the content
 * @param treeOverheadBytes the memory of the parsed tree beyond {@code weight}
 */
record JsonSummary(long weight, int fingerprint, int treeOverheadBytes) {
    /** The weight of each JSON value in addition to its characters. */
    static final int WEIGHT_PER_VALUE = 16;

    /**
     * Summarizes UTF-8 JSON without whitespace. This is not a full validation.
     *
     * @throws DocumentException if the input is not an object or its structure is corrupt
     */
    static JsonSummary of(byte[] json) {
        return new JsonSummaryScanner(json).read();
    }
}
