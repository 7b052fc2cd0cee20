package dev.portolan.integrations.alerts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;

import dev.portolan.model.resource.MessageText;

import java.util.List;
import java.util.Map;

/**
 * The body of Alertmanager's webhook, which lists the alerts of one group.
 *
 * @param status {@code resolved} if no alert of the group fires
 * @param truncatedAlerts the number of alerts that {@code max_alerts} has left out
 * @see <a
 *     href="https://prometheus.io/docs/alerting/latest/configuration/#webhook_config">webhook_config</a>
 */
record AlertNotification(
        String version, String groupKey, State status, int truncatedAlerts, List<Alert> alerts) {
    private static final int MAX_NAME_LENGTH = 100;

    enum State {
        firing,
        resolved
    }

    record Alert(State status, Map<String, String> labels) {
        Alert {
            if (status == null) {
                throw new IllegalArgumentException("an alert needs the status firing or resolved");
            }
            labels = Map.copyOf(labels);
        }

        /**
         * Returns a name that is safe in a log line. Older versions of Falcosidekick send {@code
         * rule} instead of {@code alertname}.
         */
        String name() {
            return MessageText.abbreviate(
                            labels.getOrDefault(
                                    "alertname", labels.getOrDefault("rule", "(unnamed)")),
                            MAX_NAME_LENGTH)
                    .replaceAll("[\\p{C}\"\\\\]", "_");
        }
    }

    AlertNotification {
        if (!version.equals("4") || groupKey.isEmpty() || status == null) {
            throw new IllegalArgumentException(
                    "it needs the version \"4\", a groupKey and a status");
        }
        alerts = List.copyOf(alerts);
    }

    /** Returns true if every firing alert of the group is listed. */
    boolean isComplete() {
        return truncatedAlerts == 0 || status == State.resolved;
    }

    /** Returns a short digest of the group's key. */
    String group() {
        return Hashing.sha256().hashString(groupKey, UTF_8).toString().substring(0, 12);
    }
}
