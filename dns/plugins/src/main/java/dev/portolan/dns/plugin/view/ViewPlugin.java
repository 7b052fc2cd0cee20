package dev.portolan.dns.plugin.view;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;

/**
 * Publishes the name of the matching view as the query metadata {@code view/name}. {@link
 * ViewSetup} registers the filter itself.
 */
final class ViewPlugin implements Plugin {
    private static final String METADATA_LABEL = "view/name";

    private final String viewName;

    ViewPlugin(String viewName) {
        this.viewName = viewName;
    }

    @Override
    public String name() {
        return "view";
    }

    /** Returns a constant, because this plugin never invalidates the listener's response cache. */
    @Override
    public long cacheVersion() {
        return 0;
    }

    @Override
    public void addMetadata(Request request) {
        request.metadata().put(METADATA_LABEL, () -> viewName);
    }
}
