package dev.portolan.dns.plugin.view;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;

/**
 * Publishes the name of the matching view as the query metadata {@code view/name}. {@link ViewSetup} registers the filter itself.
 */
final class ViewPlugin implements Plugin {
    private static final String LABEL = "view/name";

    private final String view;

    ViewPlugin(String view) {
        this.view = view;
    }

    @Override
    public String name() {
        return "view";
    }

    @Override
    public long version() {
        return 0;
    }

    @Override
    public void describe(Request request) {
        request.metadata().put(LABEL, () -> view);
    }
}
