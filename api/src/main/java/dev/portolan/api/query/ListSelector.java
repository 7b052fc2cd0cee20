package dev.portolan.api.query;

import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSelector;

import java.util.List;

/** The label selector and field selector of a list, watch or deletecollection request. */
public record ListSelector(LabelSelector labels, FieldSelector fields) {
    private static final int MAX_TERMS = 100;

    public static final ListSelector EVERYTHING =
            new ListSelector(LabelSelector.EVERYTHING, FieldSelector.EVERYTHING);

    /**
     * Parses the selectors of a request.
     *
     * @throws ApiException 400 if one is malformed
     */
    public static ListSelector of(ApiRequest request, ServedKind kind) {
        return new ListSelector(
                request.parameter("labelSelector")
                        .map(LabelSelectorParser::parse)
                        .orElse(LabelSelector.EVERYTHING),
                request.parameter("fieldSelector")
                        .map(text -> FieldSelector.parse(text, kind))
                        .orElse(FieldSelector.EVERYTHING));
    }

    /** Returns the terms unchanged, or rejects the request with 400 if there are too many. */
    static List<String> requireWithinTermLimit(List<String> terms) {
        if (terms.size() > MAX_TERMS) {
            throw ApiErrors.badRequest(
                    "a selector has at most " + MAX_TERMS + " terms, not " + terms.size());
        }
        return terms;
    }

    public boolean isEverything() {
        return equals(EVERYTHING);
    }

    public boolean matches(Document object) {
        if (isEverything()) {
            return true;
        }
        Document served = KindDefaults.selectable(object);
        return fields.matches(served) && labels.matches(served.labels());
    }
}
