package dev.portolan.simulator.network;

/**
 * A region of a cloud provider.
 *
 * @param provider {@code aws}, {@code gcp} or {@code azure}
 * @param region the provider's name for the region, such as {@code eu-central-1}
 */
public record CloudRegion(String provider, String region) implements Comparable<CloudRegion> {
    public CloudRegion {
        if (provider.isEmpty() || region.isEmpty()) {
            throw new IllegalArgumentException(
                    "a location needs a provider and a region, such as aws/eu-central-1, not \""
                            + provider
                            + "/"
                            + region
                            + "\"");
        }
    }

    /**
     * Parses {@code provider/region}.
     *
     * @throws IllegalArgumentException if the slash or either part is missing
     */
    public static CloudRegion parse(String text) {
        int slash = text.indexOf('/');
        if (slash < 0) {
            throw new IllegalArgumentException(
                    "invalid location \""
                            + text
                            + "\": expected provider/region, such as aws/eu-central-1");
        }
        return new CloudRegion(text.substring(0, slash), text.substring(slash + 1));
    }

    @Override
    public int compareTo(CloudRegion other) {
        return toString().compareTo(other.toString());
    }

    @Override
    public String toString() {
        return provider + "/" + region;
    }
}
