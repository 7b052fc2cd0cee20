package dev.portolan.dns.plugin.prometheus;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives the {@code coredns_forward_*} metrics, which CoreDNS had until 1.11, from their {@code
 * coredns_proxy_*} replacement. Dashboards still query the old names.
 */
final class LegacyForwardMetrics {
    private static final Pattern PROXY_DURATION_SAMPLE =
            Pattern.compile(
                    "(?m)^coredns_proxy_request_duration_seconds(_bucket|_count|_sum)"
                            + "\\{proxy_name=\"forward\",(.*)} (\\S+)$");
    private static final Pattern TO_LABEL = Pattern.compile("to=\"[^\"]*\"");

    private LegacyForwardMetrics() {}

    /**
     * Returns a scrape with the legacy samples appended.
     *
     * @param exposition a scrape in the Prometheus text format
     */
    static String appendTo(String exposition) {
        var requests = new TreeMap<String, Double>();
        var durations = new StringBuilder();
        var responses = new StringBuilder();
        Matcher sample = PROXY_DURATION_SAMPLE.matcher(exposition);
        while (sample.find()) {
            String labels = "{" + sample.group(2) + "} ";
            durations
                    .append("coredns_forward_request_duration_seconds")
                    .append(sample.group(1))
                    .append(labels)
                    .append(sample.group(3))
                    .append('\n');
            Matcher to = TO_LABEL.matcher(labels);
            if (sample.group(1).equals("_count") && to.find()) {
                responses
                        .append("coredns_forward_responses_total")
                        .append(labels)
                        .append(sample.group(3))
                        .append('\n');
                requests.merge(to.group(), Double.parseDouble(sample.group(3)), Double::sum);
            }
        }
        var result = new StringBuilder(exposition).append(durations).append(responses);
        for (Map.Entry<String, Double> request : requests.entrySet()) {
            result.append("coredns_forward_requests_total{")
                    .append(request.getKey())
                    .append("} ")
                    .append(request.getValue())
                    .append('\n');
        }
        return result.toString();
    }
}
