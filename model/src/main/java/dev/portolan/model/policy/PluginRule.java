package dev.portolan.model.policy;

/**
 * A policy's reference to an external plugin that is called before its workloads are scheduled.
 *
 * @param name the name of the PlacementPlugin
 * @param weight the weight of the plugin's scores; 0 to use it only as a filter
 */
public record PluginRule(String name, double weight) {
    public PluginRule {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a plugin needs a name");
        }
        if (!(weight >= 0 && weight < Double.MAX_VALUE)) {
            throw new IllegalArgumentException(
                    "weight of " + name + " must not be negative, but is " + weight);
        }
    }
}
