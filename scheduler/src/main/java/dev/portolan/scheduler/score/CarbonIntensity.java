package dev.portolan.scheduler.score;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The carbon intensity of electricity in AWS, Azure and GCP regions, in g CO2e/kWh. The values are
 * yearly means from cloud-carbon-footprint and GoogleCloudPlatform/region-carbon-info (Apache-2.0).
 */
final class CarbonIntensity {
    private static final String TABLE =
            """
            aws:
            us-east-1=365.1 us-east-2=376.1 us-west-1=298.7 us-west-2=298.7 us-gov-east-1=365.1
            us-gov-west-1=298.7 af-south-1=900.6 ap-east-1=710.0 ap-south-1=708.2
            ap-northeast-3=465.8 ap-northeast-2=415.6 ap-southeast-1=408.0 ap-southeast-2=760.0
            ap-southeast-3=717.7 ap-northeast-1=465.8 ca-central-1=120.0 cn-north-1=537.4
            cn-northwest-1=537.4 eu-central-1=311.0 eu-west-1=278.6 eu-west-2=225.0
            eu-south-1=213.4 eu-west-3=51.1 eu-north-1=8.8 me-south-1=505.9 me-central-1=404.1
            sa-east-1=61.7
            azure:
            southafrica=900.6 southafricanorth=900.6 southafricawest=900.6 australia=790.0
            australiacentral=790.0 australiacentral2=790.0 australiaeast=790.0
            australiasoutheast=960.0 apeast=710.0 apsoutheast=408.0 japaneast=465.8
            japanwest=465.8 japan=465.8 korea=415.6 koreacentral=415.6 koreasouth=415.6
            asia=564.7 asiapacific=564.7 eastasia=710.0 eastasiastage=710.0 southeastasia=408.0
            southeastasiastage=408.0 india=708.2 centralindia=708.2 jioindiacentral=708.2
            jioindiawest=708.2 southindia=708.2 westindia=708.2 northeurope=278.6
            westeurope=328.4 francecentral=51.3 francesouth=51.3 france=51.3 swedencentral=5.7
            switzerland=11.5 switzerlandnorth=11.5 switzerlandwest=11.5 uksouth=225.0
            ukwest=225.0 uk=225.0 germany=338.7 germanynorth=338.7 germanywestcentral=338.7
            norway=7.6 norwayeast=7.6 norwaywest=7.6 uae=404.1 uaecentral=404.1 uaenorth=404.1
            canada=120.0 canadacentral=120.0 canadaeast=120.0 CentralUS=391.0
            centraluseuap=391.0 centralusstage=391.0 unitedstates=391.0 unitedstateseuap=391.0
            EastUS=365.1 eastusstage=365.1 EastUS2=365.1 eastus2euap=365.1 eastus2stage=365.1
            EastUS3=365.1 USNorth=376.1 NorthCentralUs=376.1 northcentralusstage=376.1
            SouthCentralUS=334.2 southcentralusstage=334.2 WestCentralUS=298.7 WestUS=298.7
            westusstage=298.7 westus2=298.7 westus2stage=298.7 westus3=298.7 brazil=61.7
            brazilsouth=61.7 brazilsoutheast=61.7
            gcp:
            africa-south1=656.9 asia-east1=439.3 asia-east2=505.0 asia-northeast1=452.9
            asia-northeast2=296.2 asia-northeast3=356.6 asia-south1=678.8 asia-south2=531.8
            asia-southeast1=366.9 asia-southeast2=560.5 australia-southeast1=497.5
            australia-southeast2=454.4 europe-central2=642.9 europe-north1=39.3
            europe-north2=2.7 europe-southwest1=89.0 europe-west1=103.4 europe-west2=105.9
            europe-west3=275.8 europe-west4=208.8 europe-west6=15.1 europe-west8=201.7
            europe-west9=16.3 europe-west10=275.8 europe-west12=201.7 me-central1=366.0
            me-central2=382.2 me-west1=433.8 northamerica-northeast1=5.5
            northamerica-northeast2=58.6 northamerica-south1=305.0 southamerica-east1=67.3
            southamerica-west1=238.0 us-central1=412.7 us-central2=372.2 us-east1=575.8
            us-east2=340.4 us-east4=323.1 us-east5=323.1 us-south1=302.9 us-west1=79.2
            us-west2=169.3 us-west3=555.2 us-west4=357.3
            """;

    private static final Map<String, Double> BY_REGION = parseTable();

    private CarbonIntensity() {}

    static Optional<Double> of(String provider, String region) {
        return Optional.ofNullable(BY_REGION.get(key(provider, region)));
    }

    private static String key(String provider, String region) {
        return (provider + "/" + region).toLowerCase(Locale.ROOT);
    }

    /** Parses {@code provider:} headings, each followed by {@code region=value} entries. */
    private static Map<String, Double> parseTable() {
        Map<String, Double> byRegion = new HashMap<>();
        String provider = "";
        for (String token : TABLE.split("\\s+")) {
            if (token.endsWith(":")) {
                provider = token.substring(0, token.length() - 1);
            } else {
                int equals = token.indexOf('=');
                byRegion.put(
                        key(provider, token.substring(0, equals)),
                        Double.parseDouble(token.substring(equals + 1)));
            }
        }
        return byRegion;
    }
}
